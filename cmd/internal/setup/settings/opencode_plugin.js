// Written by "tundish init opencode", which overwrites it each time: a file that was
// edited is kept beside it.
// It runs the command below when a prompt is sent, when a tool has answered, and when
// the session goes idle, and gives the model what the command printed. If opencode
// does not store that, as when another plugin refuses the prompt, the next prompt names its items.
// The first part is for all versions of opencode. A part for each version follows it.
import { spawn } from "node:child_process"
import { EventEmitter, once } from "node:events"
import { existsSync } from "node:fs"

const command = ["tundish"]
const timeout = 5000 // milliseconds

// opencode 2 loads only one plugin with each id, and a project may have a copy of this file beside the user's.
const isInProject = import.meta.url.includes("/.opencode/plugins/")
const id = isInProject ? "tundish-project" : "tundish"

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
function mail(folder, event, env) {
  return new Promise((resolve) => {
    const child = spawn(command[0], command.slice(1), {
      cwd: folder,
      env,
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

// mailbox returns the functions with which the sessions in a directory get their mail.
function mailbox(directory) {
  // unconfirmed has the outputs that opencode has not been seen to store. Another plugin may only have
  // reworded one, so its text is never given to the model again. Until one has been confirmed,
  // opencode may not report what it stores at all, so none is named.
  let unconfirmed = []
  let hasConfirmed = false

  return {
    unconfirmedIn: (sessionID) => unconfirmed.filter((one) => one.sessionID === sessionID),

    confirm(sessionID, stored, partID) {
      const isStored = (one) => one.sessionID === sessionID && (stored.includes(one.text) || (one.partID && one.partID === partID))
      hasConfirmed ||= unconfirmed.some(isStored)
      unconfirmed = unconfirmed.filter((one) => !isStored(one))
    },

    // ask runs the command at an event, and resolves to the text for the model, or to "". A session with a parent is
    // a subagent's. The command names the items of the outputs in doubt, and then its own output stands for those.
    async ask(name, session, { takesText = true, inDoubt = [], partID, env } = {}) {
      const event = { hook_event_name: name, session_id: session.id, cwd: directory, lists_items: true, takes_no_text: !takesText }
      if (session.parentID) event.agent_id = session.id
      const named = hasConfirmed ? inDoubt.flatMap((one) => one.items) : []
      if (named.length > 0) event.unconfirmed_items = named

      const { text, items } = await mail(directory, event, env).catch(() => ({}))
      if (text === undefined || !takesText) return ""
      unconfirmed = unconfirmed.filter((one) => !inDoubt.includes(one))
      if (text !== "") unconfirmed.push({ sessionID: session.id, text, partID, items: [...named, ...items] })
      return text
    },
  }
}

// toolCalls returns the functions that track which tools are running. The model reads no result until all calls of its
// answer have ended, and /undo removes the earlier ones unread. So only the last call to end may take mail.
function toolCalls() {
  const running = new Map() // by the id of the session
  return {
    // A call that another plugin refuses may never report its end, so a new answer replaces the calls of the one before.
    begin(sessionID, callID, answerID) {
      const calls = running.get(sessionID)
      if (calls && calls.answerID === answerID) calls.ids.add(callID)
      else running.set(sessionID, { answerID, ids: new Set([callID]) })
    },
    // end reports whether the call belongs to the turn that is under way.
    end: (sessionID, callID) => running.get(sessionID)?.ids.delete(callID) ?? false,
    endAll: (sessionID) => running.delete(sessionID),
    haveEnded: (sessionID) => !running.get(sessionID)?.ids.size,
  }
}

// opencode 1 runs a session in the process that the user has started.

// The shell tool ends its result with this note if the user has stopped it.
const abortedCommand = /User aborted the command\n<\/\w+_metadata>$/

async function server({ client, directory }) {
  const { ask, confirm, unconfirmedIn } = mailbox(directory)
  const calls = toolCalls()

  // "opencode run" exits when its turn ends, so a prompt that is sent then never reaches the model.
  const exitsAfterTurn = process.argv.includes("run")

  // sessionOf resolves to undefined if opencode does not answer.
  const sessionOf = (id) => client.session.get({ path: { id } }).then(({ data }) => data && { ...data, id }, () => undefined)

  // hasEndedWell reports whether the model has finished its last answer. It has not if the user has stopped the turn
  // or refused a tool, or after an error.
  const hasEndedWell = async (id) => {
    const messages = await client.session.messages({ path: { id }, query: { limit: 1 } }).catch(() => ({}))
    const last = messages.data?.at(-1)?.info
    return last?.role === "assistant" && Boolean(last.time?.completed) && !last.error && last.finish !== "tool-calls"
  }

  const endTurn = async (id) => {
    calls.endAll(id)
    const session = await sessionOf(id)
    const text = session && (await ask("session.idle", session, { takesText: !exitsAfterTurn && (await hasEndedWell(id)) }))
    if (!text) return
    // opencode resets the agent, the model and the variant that a prompt leaves out.
    const { agent, model } = session
    const chosen = model && { model: { providerID: model.providerID, modelID: model.id }, variant: model.variant }
    await client.session.prompt({ path: { id }, body: { agent, ...chosen, parts: [{ type: "text", text }] } })
  }

  return {
    "chat.message": async ({ sessionID }, output) => {
      const messageID = output.message.id
      const partID = messageID.replace(/^msg/, "prt") + "tundish"
      const isInPrompt = (one) => output.parts.some((part) => part.text?.includes(one.text))
      const inDoubt = unconfirmedIn(sessionID).filter((one) => !isInPrompt(one))
      const session = await sessionOf(sessionID)
      const text = session && (await ask("chat.message", session, { inDoubt, partID }))
      if (text) output.parts.push({ id: partID, sessionID, messageID, type: "text", text, synthetic: true })
    },
    "tool.execute.before": async ({ sessionID, callID }) => calls.begin(sessionID, callID),
    "tool.execute.after": async ({ sessionID, callID }, output) => {
      const isInTurn = calls.end(sessionID, callID)
      // The result of an MCP tool has another form, so its mail waits for the next tool or the end of the turn.
      const hasText = typeof output?.output === "string"
      // A tool that the user has stopped answers too, just before or after the turn ends. The model does not go on to read that.
      const wasStopped = !isInTurn || (hasText && abortedCommand.test(output.output))
      const takesText = hasText && !wasStopped && calls.haveEnded(sessionID)
      const session = await sessionOf(sessionID)
      const text = session && (await ask("tool.execute.after", session, { takesText }))
      if (text) output.output = `${output.output}\n\n${text}`
    },
    event: async ({ event: { type, properties } }) => {
      if (type === "session.idle") await endTurn(properties.sessionID)
      // After a refusal, the turn ends with the tools that still run, and the model does not go on to read their results.
      const isRefusal = type === "question.rejected" || (type === "permission.replied" && properties.reply === "reject")
      if (isRefusal) calls.endAll(properties.sessionID)
      if (type !== "message.part.updated") return
      const { part } = properties
      if (part?.state?.status === "error") calls.end(part.sessionID, part.callID) // no hook runs after a failed tool
      const stored = part?.text ?? part?.state?.output
      if (typeof stored === "string") confirm(part.sessionID, stored, part.id)
    },
  }
}

// opencode 2 runs the sessions of all terminals, runs and apps in one service. The command must know which of these
// clients a session belongs to, because each terminal is an agent of its own, and "opencode run" must not take its mail.

// With this protocol, the server asks which terminal shows a session, and that terminal answers.
const terminals = {
  id,
  events: { question: { schema: { type: "object" } } },
  methods: { answer: { input: { type: "object" }, output: { type: "boolean" } } },
}
const answerTimeout = 2000 // milliseconds

// terminal is the plugin of the terminal interface, which tundish-tui/tui.js exports.
export const terminal = {
  id: `${id}-tui`,
  async setup(ctx) {
    const stopAnswering = ctx.data.on(`rpc.${id}.question`, ({ data: { sessionID }, location }) => {
      const shown = ctx.ui.router.current()
      if (shown.type !== "session" || ctx.data.session.root(shown.sessionID) !== sessionID) return
      const answer = { sessionID, pid: process.pid, role: process.env.TUNDISH_AS ?? "" }
      ctx.client.rpc(terminals).answer(answer, { location }).catch(() => {}) // the server asks again at the next prompt
    })

    const waker = new URL("../tundish-wake.js", import.meta.url)
    const stopWaking = !isInProject && existsSync(waker) ? (await import(waker.href)).wakeTerminal?.(ctx) : undefined
    return () => {
      stopAnswering()
      stopWaking?.()
    }
  },
}

function isRunning(pid) {
  try {
    return process.kill(pid, 0)
  } catch (error) {
    return error.code === "EPERM"
  }
}

// watchClients resolves to a function that finds the client of a session. A client has these members:
//   pid    the process for which the session runs
//   env    the variables for the command
//   isRun  nobody reads what the model says after the turn
async function watchClients(ctx) {
  const isService = process.argv.includes("--service")
  const isPrivate = process.argv.includes("--stdio") // its parent is its only client
  const clients = new Map() // by the id of the session
  const probes = new Map() // by their names

  // The service has the role of whichever client has started it.
  if (isService) delete process.env.TUNDISH_AS
  process.env.TUNDISH_OPENCODE_SERVER = "1" // marks the variables that come from no client

  const answers = new EventEmitter()
  const { events } = await ctx.rpc.register(terminals, { answer: async (answer) => answers.emit(answer.sessionID, answer) })
  const terminalOf = async (sessionID) => {
    const answered = once(answers, sessionID, { signal: AbortSignal.timeout(answerTimeout) }).catch(() => [])
    await events.emit("question", { sessionID })
    return (await answered)[0]
  }

  // A client sends its variables to the service, which shows them to plugins only when it is about to start a shell.
  // So variablesOf asks for a shell, and the hook below cancels it before anything has started.
  // Another plugin may wrap or quote the command first, so the hook looks for a name anywhere in it.
  const probeNameIn = (command) => /tundish-reads-the-variables-[\da-f-]{36}/.exec(command)?.[0]
  const variablesOf = async (sessionID) => {
    const name = `tundish-reads-the-variables-${crypto.randomUUID()}`
    const probe = {}
    probes.set(name, probe)
    try {
      const shell = (await ctx.tool.list()).find((tool) => tool.id === "shell")
      await shell.execute({ command: `exit # ${name}` }, { sessionID, signal: new AbortController().signal, progress: async () => {} })
    } catch {
      // the hook has cancelled it
    }
    probes.delete(name)
    return probe.env ?? { ...process.env, TUNDISH_OPENCODE_SERVER: undefined }
  }

  await ctx.shell.hook("create.before", ({ command, env }) => {
    const name = probeNameIn(command)
    if (probes.has(name)) {
      probes.get(name).env = { ...env }
      throw new Error("tundish has read the variables")
    }
    if (name) return // it is from another copy of this file

    // Commands of tundish find their session by OPENCODE_PID. opencode names the session only after this hook.
    delete env.TUNDISH_OPENCODE_SERVER
    const pidOfClient = () => String(clients.get(env.OPENCODE_SESSION_ID)?.pid ?? process.pid)
    Object.defineProperty(env, "OPENCODE_PID", { get: pidOfClient, set() {}, enumerable: true, configurable: true })
  })

  const clientWith = (pid, env, isRun) => ({ pid, isRun, env: { ...env, OPENCODE_PID: String(pid), TUNDISH_OPENCODE_SERVER: undefined } })
  const identify = async (sessionID) => {
    const env = isService ? await variablesOf(sessionID) : process.env
    const isForApp = !isPrivate && env.TUNDISH_OPENCODE_SERVER
    if (isForApp) return clientWith(process.pid, env, false)

    const shownBy = await terminalOf(sessionID)
    if (shownBy) return clientWith(shownBy.pid, { ...env, TUNDISH_AS: shownBy.role }, false)
    if (isPrivate) return clientWith(process.ppid, env, true)
    return clientWith(process.pid, { ...env, TUNDISH_OPENCODE_MODE: "run" }, true)
  }

  // A session may have another client at each prompt. A subagent has its parent's.
  return async function clientOf(session, { isPrompt } = {}) {
    if (isPrompt || !clients.has(session.id)) {
      const parent = session.parentID && (await ctx.session.get({ sessionID: session.parentID }))
      clients.set(session.id, await (parent ? clientOf(parent) : identify(session.id)))
    }
    return clients.get(session.id)
  }
}

async function setup(ctx) {
  if (!ctx.session?.hook) return // some releases of opencode 1 call this too
  const { directory } = ctx.location
  const { ask, confirm, unconfirmedIn } = mailbox(directory)
  const clientOf = await watchClients(ctx)
  const calls = toolCalls()

  // deliver adds the mail to a session as a message of its own, which keeps the session's agent and model.
  const deliver = async (name, sessionID, takesText) => {
    const session = await ctx.session.get({ sessionID })
    if (session.location.directory !== directory) return // events come from all directories
    const [isPrompt, endsTurn] = [name === "chat.message", name === "session.idle"]
    const { pid, env, isRun } = await clientOf(session, { isPrompt })
    if (!isRunning(pid)) return // the user has left, and the service finishes the turn alone

    // After /undo, the next prompt removes all that was added since.
    takesText &&= !session.revert && !(endsTurn && isRun)
    const text = await ask(name, session, { takesText, env, inDoubt: isPrompt ? unconfirmedIn(sessionID) : [] })
    if (text !== "") {
      await ctx.session.synthetic({ sessionID, text, description: "Mail from tundish", resume: endsTurn })
      confirm(sessionID, text)
    }
    if (endsTurn && env.TUNDISH_OPENCODE_MODE === "run") await ask("SessionEnd", session, { takesText: false, env })
  }

  // An error must not fail the user's prompt or tool.
  const tryToDeliver = (...args) => deliver(...args).catch(() => {})
  await ctx.session.hook("prompt", ({ sessionID }) => tryToDeliver("chat.message", sessionID, true))
  await ctx.tool.hook("execute.before", ({ sessionID, id: callID, messageID }) => calls.begin(sessionID, callID, messageID))
  await ctx.tool.hook("execute.after", ({ sessionID, id: callID, status }) => {
    calls.end(sessionID, callID)
    return tryToDeliver("tool.execute.after", sessionID, status === "completed" && calls.haveEnded(sessionID))
  })

  const unloaded = new AbortController()
  const watchTurns = async () => {
    for await (const { type, data } of ctx.event.subscribe({ signal: unloaded.signal })) {
      const ending = /^session\.execution\.(succeeded|failed|interrupted)$/.exec(type)?.[1]
      if (!ending) continue
      calls.endAll(data.sessionID)
      tryToDeliver("session.idle", data.sessionID, ending === "succeeded")
    }
  }
  watchTurns().catch(() => {}) // it ends when the plugin is unloaded
  return () => unloaded.abort()
}

export default { id, server, setup }
