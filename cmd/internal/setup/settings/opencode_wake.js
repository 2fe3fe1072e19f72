// Written by "tundish init opencode --wake", which writes it again each time: a file that
// was edited is kept beside it.
// It waits for mail and sends it to the conversation on the screen, as a prompt of the user.
import { spawn } from "node:child_process"

const command = ["tundish"]

// mail resolves to the mail that ended the wait; to nothing when the command failed, or
// when something else waits for this session.
function mail(flags, options, started) {
  return new Promise((resolve) => {
    const child = spawn(command[0], [...command.slice(1), ...flags], { ...options, stdio: ["ignore", "pipe", "ignore"] })
    const printed = []
    child.once("error", () => resolve(""))
    child.once("close", () => resolve(Buffer.concat(printed).toString("utf8").trim()))
    child.stdout.on("data", (part) => printed.push(part))
    started(child)
  })
}

const pause = (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds))

const pollInterval = 200 // milliseconds

// /undo first stops the turn, and then removes all that follows its prompt. That would include mail that was sent in between.
const undoTime = 3000 // milliseconds

// What a waiter prints counts as read. So the one that runs during a turn only keeps the session open and renews its
// leases. The mail stays unread until plugins/tundish.js can give it to the model.
const idleWaiter = { flags: [] }
const turnWaiter = { flags: ["--in-turn"] }

// wake waits for mail until the function that it returns is called. screen hides the version of opencode:
//   options          for starting the command
//   shown()          the id of the session on the screen; "" on the home screen, and undefined on any other
//   parentOf(id)     resolves to the session that has started a subagent's, or to undefined
//   isBusy(id)       reports whether a session is in a turn
//   wasCutShort(id)  reports whether its last turn has ended without a finished answer
//   create()         shows a new session, and resolves to its id
//   prompt(id, text)
function wake(screen) {
  let over = false
  let isSending = false
  let child
  const parents = new Map() // by the id of the session
  const lastSeenBusy = new Map() // likewise

  const conversationOf = async (sessionID) => {
    if (!parents.has(sessionID)) parents.set(sessionID, await screen.parentOf(sessionID))
    const parentID = parents.get(sessionID)
    return parentID ? conversationOf(parentID) : sessionID
  }
  const isOccupied = (sessionID) => {
    if (screen.isBusy(sessionID)) {
      lastSeenBusy.set(sessionID, performance.now())
      return true
    }
    const hasJustEnded = performance.now() - (lastSeenBusy.get(sessionID) ?? -Infinity) < undoTime
    return hasJustEnded && screen.wasCutShort(sessionID)
  }
  const showsOccupied = async () => {
    const shown = screen.shown()
    return Boolean(shown) && isOccupied(await conversationOf(shown).catch(() => shown))
  }

  // neededWaiter resolves to undefined while an idle session has yet to get the last mail.
  const neededWaiter = async () => {
    if (await showsOccupied()) return turnWaiter
    return isSending ? undefined : idleWaiter
  }

  // run runs a waiter for as long as it is needed. It resolves to the mail, or to "" if the wait must begin again.
  const run = async (waiter) => {
    const isNeeded = async () => (await neededWaiter()) === waiter
    let isWaiting = true
    let hasYielded = false
    const yieldToOther = async () => {
      if ((await isNeeded()) || !isWaiting || hasYielded) return
      hasYielded = true
      child.kill() // only once, because a second signal would not let it mark the mail that it has printed
    }
    const watch = setInterval(yieldToOther, pollInterval)
    const text = await mail(waiter.flags, screen.options, (started) => (child = started))
    clearInterval(watch)
    isWaiting = false

    const hasFailed = text === "" && !hasYielded
    const retryAt = performance.now() + 30_000
    while (hasFailed && !over && performance.now() < retryAt && (await isNeeded())) await pause(pollInterval)
    return text
  }

  // recipient waits until a prompt can be sent: on the home screen, and in a conversation
  // that is not occupied.
  const recipient = async () => {
    for (;;) {
      const shown = screen.shown()
      const sessionID = shown && (await conversationOf(shown))
      const isIdle = sessionID ? !isOccupied(sessionID) : shown === ""
      if (isIdle || over) return sessionID || screen.create()
      await pause(pollInterval)
    }
  }
  const send = async (text) => screen.prompt(await recipient(), text)
  const deliver = async (text) => {
    isSending = true
    for (let sent = false; !sent && !over; ) {
      sent = await send(text).then(() => true, () => pause(1000))
    }
    isSending = false
  }
  const wait = async () => {
    while (!over) {
      const waiter = await neededWaiter()
      const text = waiter && !over ? await run(waiter) : await pause(pollInterval)
      if (text) deliver(text) // in opencode 1, that lasts for the whole turn, which needs its waiter
    }
  }

  wait()
  return () => {
    over = true
    child?.kill()
  }
}

// opencode 1 finds this plugin in tui.json.
export default {
  id: "tundish-wake",
  tui: async ({ state, client, route, lifecycle }) => {
    const sessionOf = async (sessionID) => (await client.session.get({ sessionID }, { throwOnError: true })).data

    // choicesIn resolves to the agent and the model of a conversation's last prompt. The screen
    // has only the newest 100 messages, so after a long turn the server must be asked.
    const choicesIn = async (sessionID) => {
      const prompt = state.session.messages(sessionID).findLast((m) => m.role === "user")
      if (prompt) return prompt
      const { agent, model } = await sessionOf(sessionID)
      return { agent, model: model && { providerID: model.providerID, modelID: model.id, variant: model.variant } }
    }

    lifecycle.onDispose(
      wake({
        shown: () => ({ home: "", session: route.current.params?.sessionID })[route.current.name],
        parentOf: async (sessionID) => (await sessionOf(sessionID)).parentID, // the state of older versions has no parents
        isBusy: (sessionID) => (state.session.status(sessionID)?.type ?? "idle") !== "idle",
        wasCutShort(sessionID) {
          const last = state.session.messages(sessionID).at(-1)
          return !last?.time?.completed || Boolean(last.error)
        },
        async create() {
          const sessionID = (await client.session.create({}, { throwOnError: true })).data.id
          route.navigate("session", { sessionID })
          return sessionID
        },
        // promptAsync would hide errors, and so lose mail.
        async prompt(sessionID, text) {
          const { agent, model } = await choicesIn(sessionID)
          const parts = [{ type: "text", text }]
          const answer = await client.session.prompt({ sessionID, agent, model, variant: model?.variant, parts }, { throwOnError: true })

          // /undo restores files first, and may take longer than undoTime. It then removes the mail with the turn before it.
          const { revert } = await sessionOf(sessionID).catch(() => ({}))
          if (revert && revert.messageID !== answer.data?.info?.parentID) throw new Error("the mail must be sent again")
        },
      }),
    )
  },
}

// In opencode 2, plugins/tundish.js calls this. There, a prompt keeps the agent and the model of its session.
export function wakeTerminal(ctx) {
  const { client, data, renderer, ui } = ctx
  const location = () => ctx.location ?? data.location.default()
  return wake({
    options: { cwd: location().directory, env: { ...process.env, OPENCODE_PID: String(process.pid), OPENCODE_SESSION_ID: "" } },
    shown: () => ({ home: "", session: ui.router.current().sessionID })[ui.router.current().type],
    parentOf: async (sessionID) => (await client.session.get({ sessionID })).parentID,
    isBusy: (sessionID) => data.session.status(sessionID) === "running",
    wasCutShort: (sessionID) => data.session.message.list(sessionID).at(-1)?.outcome !== "succeeded",
    async create() {
      const chosen = ui.model.current()
      const model = chosen && { providerID: chosen.providerID, id: chosen.modelID, variant: chosen.variant }
      const sessionID = (await client.session.create({ location: location(), model })).id
      await data.session.sync(sessionID)
      const draft = renderer.currentFocusedEditor?.plainText
      ui.router.navigate({ type: "session", sessionID })
      await pause(200) // the terminal now sends its variables, by which the service tells it from an app

      // The new screen has an editor of its own, in which the user may have typed on.
      const editor = renderer.currentFocusedEditor
      if (draft && editor && !editor.plainText.startsWith(draft)) {
        editor.setText(draft + editor.plainText)
        editor.gotoBufferEnd()
      }
      return sessionID
    },
    prompt: (sessionID, text) => client.session.prompt({ sessionID, text, delivery: "steer" }),
  })
}
