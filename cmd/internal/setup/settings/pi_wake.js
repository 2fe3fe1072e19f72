// Written by "tundish init pi --wake", which writes it again each time: a file that was
// edited is kept beside it.
// It waits for mail, and starts a turn with it in the session on the screen.
import { spawn } from "node:child_process"
import { setTimeout as sleep } from "node:timers/promises"

const command = ["tundish"]

// waitForMail resolves to the mail that ended the wait. It resolves to "" if the command
// failed or was aborted, or if something else waits for this session.
function waitForMail(ctx, signal) {
  return new Promise((resolve) => {
    const words = [...command.slice(1), "--process", String(process.pid), "--session", ctx.sessionManager.getSessionId()]
    const child = spawn(command[0], words, {
      cwd: ctx.cwd,
      env: { ...process.env, TUNDISH_PI_MODE: ctx.mode },
      stdio: ["ignore", "pipe", "ignore"],
      signal,
    })
    const printed = []
    child.stdout.on("data", (part) => printed.push(part))
    child.once("error", () => {}) // close follows
    child.once("close", () => resolve(Buffer.concat(printed).toString("utf8").trim()))
  })
}

export default function (pi) {
  const ended = new AbortController()
  const pause = (milliseconds) => sleep(milliseconds, undefined, { signal: ended.signal }).catch(() => {})
  let waiting // resolves when the session has stopped waiting for mail

  // Mail stays here until the model can read it, because Esc empties pi's own queue.
  let mail = ""
  const takeMail = () => {
    const message = { customType: "tundish", content: mail, display: true }
    mail = ""
    return message
  }

  const wakeOnMail = async (ctx) => {
    while (!ended.signal.aborted) {
      mail = await waitForMail(ctx, ended.signal).catch(() => "")
      if (mail === "") await pause(30_000)
      while (mail !== "" && !ended.signal.aborted) {
        if (ctx.isIdle()) pi.sendMessage(takeMail(), { triggerTurn: true })
        else await pause(200)
      }
    }
  }

  // This event follows session_start, at which tundish.js tells the agent its name.
  pi.on("resources_discover", (_event, ctx) => {
    if (ctx.mode === "tui") waiting ??= wakeOnMail(ctx)
  })

  // An agent that is at work gets the mail with its next request.
  pi.on("turn_end", (event) => {
    if (mail === "" || event.outcome !== "completed") return
    return { entries: [...event.entries, { type: "custom_message", ...takeMail() }], continue: true }
  })

  pi.on("session_shutdown", async () => {
    ended.abort()
    await waiting
    if (mail !== "") pi.sendMessage(takeMail(), { triggerTurn: false }) // it stays in the conversation
  })
}
