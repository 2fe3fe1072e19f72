// Written by "tundish init opencode --wake", which writes it again each time: a file that
// was edited is kept beside it.
// It waits for mail and sends it to the conversation on the screen, as a prompt of the user.
import { spawn } from "node:child_process"

const command = ["tundish"]

// mail resolves to the mail that ended the wait; to nothing when the command failed, or
// when something else waits for this session.
function mail(started) {
  return new Promise((resolve) => {
    const child = spawn(command[0], command.slice(1), { stdio: ["ignore", "pipe", "ignore"] })
    const printed = []
    child.once("error", () => resolve(""))
    child.once("close", () => resolve(Buffer.concat(printed).toString("utf8").trim()))
    child.stdout.on("data", (part) => printed.push(part))
    started(child)
  })
}

const pause = (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds))

export default {
  id: "tundish-wake",
  tui: async ({ state, client, route, lifecycle }) => {
    let over = false
    let child
    lifecycle.onDispose(() => {
      over = true
      child?.kill()
    })

    // conversationOf resolves to the session itself, or to the one that started it if it is a
    // subagent's. It asks the server, because the state of older versions has no parents.
    const conversationOf = async (sessionID) => {
      const { parentID } = (await client.session.get({ sessionID }, { throwOnError: true })).data
      return parentID ? conversationOf(parentID) : sessionID
    }
    const isBusy = (sessionID) => (state.session.status(sessionID)?.type ?? "idle") !== "idle"
    const create = async () => {
      const sessionID = (await client.session.create({}, { throwOnError: true })).data.id
      route.navigate("session", { sessionID })
      return sessionID
    }
    // recipient waits until a prompt can be sent: on the home screen, and in a conversation
    // whose turn has ended.
    const recipient = async () => {
      for (;;) {
        const { name, params } = route.current
        const sessionID = name === "session" ? await conversationOf(params.sessionID) : undefined
        const isIdle = sessionID ? !isBusy(sessionID) : name === "home"
        if (isIdle || over) return sessionID ?? create()
        await pause(200)
      }
    }
    // choicesIn resolves to the agent and the model of a conversation's last prompt. The screen
    // has only the newest 100 messages, so after a long turn the server must be asked.
    const choicesIn = async (sessionID) => {
      const prompt = state.session.messages(sessionID).findLast((m) => m.role === "user")
      if (prompt) return prompt
      const { agent, model } = (await client.session.get({ sessionID }, { throwOnError: true })).data
      return { agent, model: model && { providerID: model.providerID, modelID: model.id, variant: model.variant } }
    }
    // send keeps the agent and the model of the last prompt. promptAsync would hide
    // errors, and so lose mail.
    const send = async (text) => {
      const sessionID = await recipient()
      const { agent, model } = await choicesIn(sessionID)
      const parts = [{ type: "text", text }]
      await client.session.prompt({ sessionID, agent, model, variant: model?.variant, parts }, { throwOnError: true })
    }
    const wait = async () => {
      while (!over) {
        const text = await mail((started) => (child = started))
        if (text === "") await pause(30_000)
        for (let sent = text === ""; !sent && !over; ) {
          sent = await send(text).then(() => true, () => pause(1000))
        }
      }
    }
    wait()
  },
}
