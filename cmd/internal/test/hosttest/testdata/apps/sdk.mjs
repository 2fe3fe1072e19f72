// A program that uses the Claude Agent SDK: node sdk.mjs SDK CLAUDE [PROMPT].
// With a prompt it is a one-shot script. Without, each line of its input is a prompt.
import { createInterface } from "node:readline";

const [sdk, claude, once] = process.argv.slice(2);
const { query } = await import(sdk);

async function* prompts() {
  console.log("❯");
  for await (const content of createInterface({ input: process.stdin, terminal: false })) {
    if (content) yield { type: "user", message: { role: "user", content }, parent_tool_use_id: null };
  }
}

const options = {
  pathToClaudeCodeExecutable: claude,
  canUseTool: async (_, updatedInput) => ({ behavior: "allow", updatedInput }), // as its user would
};
for await (const message of query({ prompt: once ?? prompts(), options })) {
  if (message.type === "result") console.log(message.result);
}
