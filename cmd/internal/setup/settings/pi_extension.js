// Written by "tundish init pi", which overwrites it each time: a file that was edited is
// kept beside it.
// It runs the command below when a session begins, when a prompt is sent, when tools have
// answered, and when the agent is about to stop. The model gets what the command printed.
import { spawn } from "node:child_process"

const command = ["tundish"]
const timeout = 5000 // milliseconds

// kill ends the command with all that it has started: it leads a process group.
function kill(child) {
  try {
    if (process.platform === "win32") child.kill("SIGKILL")
    else process.kill(-child.pid, "SIGKILL")
  } catch {
    // it has ended by itself
  }
}

// run resolves to what the command printed, or to "" if it failed or was too slow.
function run(ctx, input) {
  return new Promise((resolve) => {
    const child = spawn(command[0], command.slice(1), {
      cwd: ctx.cwd,
      env: { ...process.env, TUNDISH_PI_PID: String(process.pid), TUNDISH_PI_MODE: ctx.mode },
      detached: process.platform !== "win32",
      stdio: ["pipe", "pipe", "ignore"],
    })
    const printed = []
    const timer = setTimeout(() => kill(child), timeout)
    const finish = (text) => {
      clearTimeout(timer)
      resolve(text)
    }
    child.once("error", () => finish(""))
    child.once("close", (code) => finish(code === 0 ? Buffer.concat(printed).toString("utf8").trim() : ""))
    child.stdout.on("data", (part) => printed.push(part))
    child.stdin.once("error", () => {}) // the command need not read
    child.stdin.end(JSON.stringify(input))
  })
}

// shellCalls lists the commands that a message of the model has run. tundish finds pushes in them.
function shellCalls(message) {
  return message.content
    .filter((part) => part.type === "toolCall" && ["bash", "powershell"].includes(part.name))
    .map((call) => ({ tool_name: call.name, tool_input: { command: call.arguments.command } }))
}

export default function (pi) {
  let isSubagent = false

  const pull = (event, ctx, details) => {
    const session = ctx.sessionManager.getSessionId()
    const input = { hook_event_name: event.type, session_id: session, cwd: ctx.cwd, ...details }
    if (isSubagent) input.agent_id = session
    return run(ctx, input).catch(() => "")
  }

  // continueWith makes the model read a text before the run ends.
  const continueWith = (event, content) => {
    if (content === "") return
    const entry = { type: "custom_message", customType: "tundish", content, display: true }
    return { entries: [...event.entries, entry], continue: true }
  }

  // pi has no subagents of its own, but agents and extensions start further runs of it. These
  // inherit TUNDISH_PI_PARENT. Unless they were given another role, the mail is not theirs.
  pi.on("session_start", async (event, ctx) => {
    const session = ctx.sessionManager.getSessionId()
    const role = process.env.TUNDISH_AS ?? ""
    const [parentSession, parentRole] = process.env.TUNDISH_PI_PARENT?.split(" ") ?? []
    isSubagent = ctx.mode !== "tui" && parentSession !== session && parentRole === role
    if (!isSubagent) process.env.TUNDISH_PI_PARENT = `${session} ${role}`

    if (ctx.mode !== "tui") return
    const content = await pull(event, ctx, { source: event.reason })
    if (content !== "") pi.sendMessage({ customType: "tundish", content, display: false }, { deliverAs: "nextTurn" })
  })

  pi.on("session_shutdown", () => {
    if (!isSubagent) delete process.env.TUNDISH_PI_PARENT
  })

  // tundish only needs to know that the user has typed, so the prompt's text stays here.
  pi.on("before_agent_start", async (event, ctx) => {
    const content = await pull(event, ctx, event.messageType === "custom" ? {} : { prompt: "" })
    if (content !== "") return { message: { customType: "tundish", content, display: true } }
  })

  // After an error or Esc no request follows, so the mail is left unread.
  pi.on("turn_end", async (event, ctx) => {
    if (event.outcome !== "completed" || event.toolResults.length === 0) return
    return continueWith(event, await pull(event, ctx, { tool_calls: shellCalls(event.message) }))
  })

  pi.on("agent_before_settle", async (event, ctx) => {
    if (event.outcome !== "completed") return
    return continueWith(event, await pull(event, ctx))
  })
}
