// Written by "tundish init opencode", which overwrites it each time: a file that was
// edited is kept beside it.
// It runs the command below when a prompt is sent, when a tool has answered, and when
// the session goes idle, and gives the model what the command printed. Text that
// opencode drops, as when another plugin refuses the prompt, comes with the next prompt.
import { spawn } from "node:child_process"

const command = ["tundish"]
const timeout = 5000 // milliseconds

const maxRepeats = 5
const repeatNote = "This mail may not have reached you, so here it is again.\n"
// A job is never repeated, because it may be done or with another agent by then.
const aboutJobs = /^Mail from the tundish inbox of .*(Apart from jobs|about your jobs)/m

// end kills the command with all that it started: it leads a process group.
function end(child) {
  try {
    if (process.platform === "win32") child.kill("SIGKILL")
    else process.kill(-child.pid, "SIGKILL")
  } catch {
    // it has ended by itself
  }
}

// mail resolves to what the command printed; to nothing when it failed or was too slow.
function mail(folder, event) {
  return new Promise((resolve) => {
    const child = spawn(command[0], command.slice(1), {
      cwd: folder,
      detached: process.platform !== "win32",
      stdio: ["pipe", "pipe", "ignore"],
    })
    const printed = []
    const timer = setTimeout(() => end(child), timeout)
    const answer = (text) => {
      clearTimeout(timer)
      resolve(text)
    }
    child.once("error", () => answer(""))
    child.once("close", (code) => answer(code === 0 ? Buffer.concat(printed).toString("utf8").trim() : ""))
    child.stdout.on("data", (part) => printed.push(part))
    child.stdin.once("error", () => {}) // the command need not read
    child.stdin.end(JSON.stringify(event))
  })
}

export const TundishPlugin = async ({ client, directory }) => {
  // unconfirmed has the texts that no stored part of their session has shown yet. Until one
  // has been confirmed, opencode may not report its parts at all, so none is repeated.
  let unconfirmed = []
  let hasConfirmed = false

  const confirm = (part) => {
    const stored = part?.text ?? part?.state?.output
    if (typeof stored !== "string") return
    const rest = unconfirmed.filter(({ session, text }) => session !== part.sessionID || !stored.includes(text))
    hasConfirmed ||= rest.length < unconfirmed.length
    unconfirmed = rest
  }

  // repeat returns what a session has lost, apart from the text of the prompt that brings it.
  const repeat = (session, parts) => {
    const isInPrompt = (text) => parts.some((part) => part.text?.includes(text))
    const earlier = unconfirmed.filter((one) => one.session === session && !isInPrompt(one.text))
    const lost = earlier.filter((one) => one.repeats++ < maxRepeats)
    unconfirmed = unconfirmed.filter((one) => !earlier.includes(one) || lost.includes(one))
    return hasConfirmed ? lost.map(({ text }) => `${repeatNote}${text}\n`).join("") : ""
  }

  // ask tells the command where it is; a session with a parent is a subagent's.
  const ask = async (name, session) => {
    const event = { hook_event_name: name, session_id: session, cwd: directory }
    try {
      const known = await client.session.get({ path: { id: session } })
      if (known.data?.parentID) event.agent_id = session
      const text = await mail(directory, event)
      if (text !== "" && !aboutJobs.test(text)) unconfirmed.push({ session, text, repeats: 0 })
      return text
    } catch {
      return ""
    }
  }
  return {
    "chat.message": async ({ sessionID }, output) => {
      const text = repeat(sessionID, output.parts) + (await ask("chat.message", sessionID))
      if (text === "") return
      const messageID = output.message.id
      const id = messageID.replace(/^msg/, "prt") + "tundish"
      output.parts.push({ id, sessionID, messageID, type: "text", text, synthetic: true })
    },
    "tool.execute.after": async ({ sessionID }, output) => {
      const text = await ask("tool.execute.after", sessionID)
      if (text !== "") output.output = `${output.output}\n\n${text}`
    },
    event: async ({ event }) => {
      if (event.type === "message.part.updated") confirm(event.properties.part)
      if (event.type !== "session.idle") return
      const id = event.properties.sessionID
      // opencode resets the agent, the model and the variant that a prompt leaves out.
      const session = (await client.session.get({ path: { id } }).catch(() => ({}))).data
      if (!session) return
      const { agent, model } = session
      const chosen = model && { model: { providerID: model.providerID, modelID: model.id }, variant: model.variant }
      const text = await ask("session.idle", id)
      if (text === "") return
      await client.session.prompt({ path: { id }, body: { agent, ...chosen, parts: [{ type: "text", text }] } })
    },
  }
}
