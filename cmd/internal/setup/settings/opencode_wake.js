// Written by "tundish init opencode --wake", which writes it again each time: a file that
// was edited is kept beside it.
// It waits for mail and sends it to the conversation on the screen, as a prompt of the user.
import { spawn } from "node:child_process"

const command = ["tundish"]

// mail resolves to the mail that ended the wait; to nothing when the command failed, or
// when something else waits for this session.
function mail(options, started) {
  return new Promise((resolve) => {
    const child = spawn(command[0], command.slice(1), { ...options, stdio: ["ignore", "pipe", "ignore"] })
    const printed = []
    child.once("error", () => resolve(""))
    child.once("close", () => resolve(Buffer.concat(printed).toString("utf8").trim()))
    child.stdout.on("data", (part) => printed.push(part))
    started(child)
  })
}

const pause = (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds))

// wake waits for mail until the function that it returns is called. screen hides the version of opencode:
//   options       for starting the command
//   shown()       the id of the session on the screen; "" on the home screen, and undefined on any other
//   parentOf(id)  resolves to the session that has started a subagent's, or to undefined
//   isBusy(id)    reports whether a session cannot take a prompt now
//   create()      shows a new session, and resolves to its id
//   prompt(id, text)
function wake(screen) {
  let over = false
  let child

  const conversationOf = async (sessionID) => {
    const parentID = await screen.parentOf(sessionID)
    return parentID ? conversationOf(parentID) : sessionID
  }
  // recipient waits until a prompt can be sent: on the home screen, and in a conversation
  // that is not busy.
  const recipient = async () => {
    for (;;) {
      const shown = screen.shown()
      const sessionID = shown && (await conversationOf(shown))
      const isIdle = sessionID ? !screen.isBusy(sessionID) : shown === ""
      if (isIdle || over) return sessionID || screen.create()
      await pause(200)
    }
  }
  const send = async (text) => screen.prompt(await recipient(), text)
  const wait = async () => {
    while (!over) {
      const text = await mail(screen.options, (started) => (child = started))
      if (text === "" && !over) await pause(30_000)
      for (let sent = text === ""; !sent && !over; ) {
        sent = await send(text).then(() => true, () => pause(1000))
      }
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
        async create() {
          const sessionID = (await client.session.create({}, { throwOnError: true })).data.id
          route.navigate("session", { sessionID })
          return sessionID
        },
        // promptAsync would hide errors, and so lose mail.
        async prompt(sessionID, text) {
          const { agent, model } = await choicesIn(sessionID)
          const parts = [{ type: "text", text }]
          await client.session.prompt({ sessionID, agent, model, variant: model?.variant, parts }, { throwOnError: true })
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
    isBusy: () => false, // a prompt joins the turn that is under way, so that later mail cannot overtake it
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
