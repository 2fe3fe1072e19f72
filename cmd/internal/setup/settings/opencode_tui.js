// Written by "tundish init opencode". opencode 2 loads the plugins of its terminal interface only from folders.
export { terminal as default } from "../tundish.js"
