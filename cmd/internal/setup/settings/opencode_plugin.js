// Written by "tundish init opencode", which overwrites it each time: a file that was
// edited is kept beside it.
// It runs the command below when a prompt is sent, when a tool has answered, and when
// the session goes idle, and gives the model what the command printed. If opencode
// does not store that, as when another plugin refuses the prompt, the next prompt names its items.
import { spawn } from "node:child_process"

const command = ["tundish"]
const timeout = 5000 // milliseconds

// "opencode run" exits when its turn ends, so a prompt that is sent then never reaches the model.
const exitsAfterTurn = process.argv.includes("run")

// The command lists the items that it has delivered on standard error, because a template may leave out their ids.
const itemsIn = (notes) => [...notes.matchAll(/^tundish: delivered item (\d+)$/gm)].map((found) => Number(found[1]))

// end kills the command with all that it started: it leads a process group.
function end(child) {
  try {
    if (process.platform === "win32") child.kill("SIGKILL")
    else process.kill(-child.pid, "SIGKILL")
  } catch {
    // it has ended by itself
  }
}

// mail resolves to what the command printed, with its items. The text is undefined if it failed or was too slow.
function mail(folder, event) {
  return new Promise((resolve) => {
    const child = spawn(command[0], command.slice(1), {
      cwd: folder,
      detached: process.platform !== "win32",
      stdio: ["pipe", "pipe", "pipe"],
    })
    const printed = []
    let notes = ""
    const timer = setTimeout(() => end(child), timeout)
    const answer = (text) => {
      clearTimeout(timer)
      resolve({ text, items: itemsIn(notes) })
    }
    child.once("error", () => answer(undefined))
    child.once("close", (code) => answer(code === 0 ? Buffer.concat(printed).toString("utf8").trim() : undefined))
    child.stdout.on("data", (part) => printed.push(part))
    child.stderr.on("data", (part) => (notes += part))
    child.stdin.once("error", () => {}) // the command need not read
    child.stdin.end(JSON.stringify(event))
  })
}

export const TundishPlugin = async ({ client, directory }) => {
  // unconfirmed has the outputs that no stored part of their session has shown yet. Another plugin
  // may only have reworded one, so its text is never given to the model again. Until one has been
  // confirmed, opencode may not report its parts at all, so none is named.
  let unconfirmed = []
  let hasConfirmed = false

  const confirm = (part) => {
    const stored = part?.text ?? part?.state?.output
    if (typeof stored !== "string") return
    const isStored = (one) => one.session === part.sessionID && (stored.includes(one.text) || (one.partID && one.partID === part.id))
    hasConfirmed ||= unconfirmed.some(isStored)
    unconfirmed = unconfirmed.filter((one) => !isStored(one))
  }

  // ask tells the command where it is; a session with a parent is a subagent's. members are further ones of the
  // event. The command names the items of the outputs in doubt, and then its own output stands for those.
  const ask = async (name, session, { members, inDoubt = [], partID } = {}) => {
    const event = { hook_event_name: name, session_id: session, cwd: directory, lists_items: true, ...members }
    const named = hasConfirmed ? inDoubt.flatMap((one) => one.items) : []
    if (named.length > 0) event.unconfirmed_items = named
    try {
      const known = await client.session.get({ path: { id: session } })
      if (known.data?.parentID) event.agent_id = session
      const { text, items } = await mail(directory, event)
      if (text === undefined) return ""
      unconfirmed = unconfirmed.filter((one) => !inDoubt.includes(one))
      if (text !== "") unconfirmed.push({ session, text, partID, items: [...named, ...items] })
      return text
    } catch {
      return ""
    }
  }

  // hasEndedWell reports whether the model has finished its last answer. It has not if the user has stopped the turn
  // or refused a tool, or after an error.
  const hasEndedWell = async (id) => {
    const messages = await client.session.messages({ path: { id }, query: { limit: 1 } }).catch(() => ({}))
    const last = messages.data?.at(-1)?.info
    return last?.role === "assistant" && Boolean(last.time?.completed) && !last.error && last.finish !== "tool-calls"
  }

  return {
    "chat.message": async ({ sessionID }, output) => {
      const messageID = output.message.id
      const id = messageID.replace(/^msg/, "prt") + "tundish"
      const isInPrompt = (one) => output.parts.some((part) => part.text?.includes(one.text))
      const inDoubt = unconfirmed.filter((one) => one.session === sessionID && !isInPrompt(one))
      const text = await ask("chat.message", sessionID, { inDoubt, partID: id })
      if (text !== "") output.parts.push({ id, sessionID, messageID, type: "text", text, synthetic: true })
    },
    "tool.execute.after": async ({ sessionID }, output) => {
      // The result of an MCP tool has another form, so its mail waits for the next tool or the end of the turn.
      const takesText = typeof output?.output === "string"
      const text = await ask("tool.execute.after", sessionID, { members: { takes_no_text: !takesText } })
      if (text !== "" && takesText) output.output = `${output.output}\n\n${text}`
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
      const mayGoOn = !exitsAfterTurn && (await hasEndedWell(id))
      const text = await ask("session.idle", id, { members: { takes_no_text: !mayGoOn } })
      if (text === "" || !mayGoOn) return
      await client.session.prompt({ path: { id }, body: { agent, ...chosen, parts: [{ type: "text", text }] } })
    },
  }
}
