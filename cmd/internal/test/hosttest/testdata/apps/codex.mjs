// An app with a `codex app-server` of its own. Each line of its input is a prompt, whose first
// word names the conversation. One that an earlier start has begun is resumed. The prompt
// /archive archives it.
import { spawn } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";

const server = spawn("codex", ["app-server"], { stdio: ["pipe", "pipe", "ignore"], detached: true });
const send = (message) => server.stdin.write(JSON.stringify(message) + "\n");
const calls = [];
const call = (method, params) => new Promise((answered) => send({ id: calls.push(answered) - 1, method, params }));

createInterface({ input: server.stdout }).on("line", (line) => {
  const { id, method, params, result, error } = JSON.parse(line);
  if (error) throw new Error(error.message);
  if (!method) calls[id](result);
  else if (method.endsWith("/requestApproval")) send({ id, result: { decision: "accept" } }); // as its user would
  else if (params?.item?.type === "agentMessage" && method === "item/completed") console.log(params.item.text);
});

async function load(name) {
  const saved = `${process.env.HOME}/${name}.thread`;
  const { thread } = existsSync(saved)
    ? await call("thread/resume", { threadId: readFileSync(saved, "utf8") })
    : await call("thread/start", { cwd: process.cwd() });
  writeFileSync(saved, thread.id);
  return thread.id;
}

await call("initialize", { clientInfo: { name: "app", version: "1" } });
send({ method: "initialized" });
console.log("›");
const threads = {};
for await (const text of createInterface({ input: process.stdin, terminal: false })) {
  if (!text) continue;
  const [name] = text.split(" ");
  threads[name] ??= await load(name);
  if (text.endsWith(" /archive")) await call("thread/archive", { threadId: threads[name] });
  else await call("turn/start", { threadId: threads[name], input: [{ type: "text", text }] });
}
server.stdin.end();
