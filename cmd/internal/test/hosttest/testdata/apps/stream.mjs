// An editor that runs Claude Code through pipes: node stream.mjs COMMAND... Each line of its input
// is a prompt. It shows a request for permission, and does not answer it.
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";

const flags = ["--input-format", "stream-json", "--output-format", "stream-json", "--verbose", "--permission-prompt-tool", "stdio"];
const env = { ...process.env, CLAUDE_CODE_ENTRYPOINT: "claude-vscode" };
// Node's pipes are sockets, which Wine does not take for files.
const claude = spawn("sh", ["-c", 'cat | "$@" 2>&1 | cat', "sh", ...process.argv.slice(2), ...flags], { env });

createInterface({ input: claude.stdout }).on("line", (line) => {
  const message = line.startsWith("{") ? JSON.parse(line) : { type: "result", result: line };
  if (message.type === "result") console.log(message.result || "Done without the model.");
  if (message.request?.subtype === "can_use_tool") console.log("Do you want to proceed?", line);
});

console.log("❯");
for await (const content of createInterface({ input: process.stdin, terminal: false })) {
  if (content) claude.stdin.write(JSON.stringify({ type: "user", message: { role: "user", content } }) + "\n");
}
