// A browser opens only six connections to a server. So one tab listens, hidden or not, and tells the others.
import { recall, remember } from './drafts.js'

// listen calls tell with 'changed', 'mail', 'alive' or 'error'. Silence is an error too.
export function listen(tell) {
  const tabs = new BroadcastChannel('events')
  let silence
  const receive = ({ type, data }) => {
    clearTimeout(silence)
    silence = setTimeout(tell, 6000, 'error')
    if (type === 'mail') call(JSON.parse(data))
    tell(type)
  }
  tabs.onmessage = ({ data }) => receive(data)
  const lead = () => navigator.locks.request('events', () => new Promise(release => {
    const stream = new EventSource('/events')
    addEventListener('pagehide', () => { stream.close(); release() })
    for (const type of ['changed', 'mail', 'alive', 'error']) stream.addEventListener(type, ({ data }) => {
      tabs.postMessage({ type, data })
      receive({ type, data })
      if (type === 'mail') setTimeout(notify, 300, JSON.parse(data)) // a tab with the focus comes first
      if (stream.readyState === EventSource.CLOSED) { release(); setTimeout(lead, 5000) }
    })
  }))
  lead()
  addEventListener('pageshow', ({ persisted }) => persisted && lead())
}

function call({ open, letters, stopped }) {
  document.title = (open ? `(${open}) ` : '') + document.title.replace(/^(\(offline\) )?(\(\d+\) )?/, '')
  if (document.hidden || !document.hasFocus()) return
  takeNew(letters)
  takeStopped(stopped)
}

// takeStopped is takeNew for dialogs, usage limits, builds and stops. A stop returns to the list after each further
// turn of its agent, so the latest are remembered.
function takeStopped(stopped) {
  const told = recall('stopped') ?? []
  const keys = stopped.map(({ key }) => key)
  remember('stopped', [...keys, ...told.filter((key) => key.startsWith('stop ') && !keys.includes(key)).slice(0, 100)])
  return stopped.filter(({ key, quiet }) => !quiet && !told.includes(key))
}

// takeNew returns the messages of which no tab has told the person yet.
function takeNew(letters) {
  const last = recall('told') ?? { id: 0, at: 0 }
  const fresh = letters.filter(({ id, at }) => id > last.id || at > last.at) // a new database counts from 1 again
  if (fresh.length) remember('told', { id: fresh[0].id, at: Math.max(...letters.map(({ at }) => at)) })
  return fresh
}

const button = document.getElementById('notify')
const wanted = () => recall('notify') === true && window.Notification?.permission === 'granted'

function notify({ letters, stopped }) {
  for (const { key, text, link } of takeStopped(stopped).filter(wanted)) {
    const note = new Notification('An agent needs you', { body: text, tag: key, requireInteraction: true })
    note.onclick = () => { link ? open(link, '_blank', 'noreferrer') : open('/', 'tundish')?.focus(); note.close() }
  }
  for (const { id, from, asks, text } of takeNew(letters).reverse().filter(wanted)) {
    const note = new Notification(asks ? `${from} waits for your answer` : `${from} wrote`, { body: text, tag: id, requireInteraction: asks })
    note.onclick = () => { open(`/agent?${new URLSearchParams({ name: from, re: id })}`, 'tundish')?.focus(); note.close() }
  }
}

if (button && window.Notification) {
  const show = () => { button.ariaPressed = wanted() }
  button.hidden = false
  button.onclick = async () => {
    remember('notify', !wanted() && await Notification.requestPermission() === 'granted')
    button.textContent = Notification.permission === 'denied' ? 'Blocked by the browser' : 'Notify me'
    show()
  }
  addEventListener('storage', show)
  show()
}
