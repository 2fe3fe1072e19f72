// Written by "tundish init copilot --wake", which writes it again each time: a file that
// was edited is kept beside it.
// It waits for mail and sends it to the session on the screen, as a prompt of the user.
import { execFileSync, spawn } from "node:child_process"
import { existsSync, readFileSync } from "node:fs"
import { joinSession } from "@github/copilot-sdk/extension"

const command = ["tundish"]

const session = await joinSession({})
const host = process.ppid
const line = `/proc/${host}/cmdline`
const args = existsSync(line)
  ? readFileSync(line, "utf8").split("\0")
  : execFileSync("ps", ["-o", "args=", "-p", String(host)], { encoding: "utf8" }).split(" ")
if (args.some((arg) => /^(-p|--prompt|--acp)\b/.test(arg))) process.exit(0) // nobody sits there

// After /new the extension of the old session lives on, though nobody sees that session.
// So the session in which the user typed last takes the place of the one that waits.
let child
const wait = () => {
  if (child) return
  const words = [...command.slice(1), "--process", String(host), "--session", session.sessionId]
  child = spawn(command[0], words, { stdio: ["ignore", "pipe", "ignore"] })
  const printed = []
  child.stdout.on("data", (part) => printed.push(part))
  child.once("error", () => {}) // close follows
  child.once("close", async (code) => {
    child = undefined
    const text = Buffer.concat(printed).toString("utf8").trim()
    if (text !== "") {
      await session.send({ prompt: text, displayPrompt: text.slice(0, text.indexOf("\n")) })
      wait()
    } else if (code) setTimeout(wait, 60_000)
  })
}
session.on("user.message", (event) => event.data.source || wait())
wait()
