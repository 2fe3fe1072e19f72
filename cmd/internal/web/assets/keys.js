// The keys that ? lists. A key acts on no row but the selected one.
import { fields, recall, remember } from './drafts.js'
import { agent, holdField, pointField, readingTime } from './field.js'
import { select, selected, step } from './rows.js'

const keys = {
  '/': () => document.getElementById('find').focus(),
  '?': () => document.getElementById('keys').showModal(),
  j: () => step(1), k: () => step(-1),
  a() {
    const row = selected()
    const isOfConversation = agent && (row?.closest('#thread') || row?.dataset.agent === agent)
    if (isOfConversation) return pointField(row.id.replace('letter-', '')) || pointField('0')
    const field = row ? fieldOf(row) : document.querySelector('#talk > .write textarea, #payload > .write textarea')
    field?.closest('details')?.setAttribute('open', '')
    field?.focus()
    holdField(field)
  },
  d: () => selected()?.querySelector('[data-dismisses]')?.requestSubmit(),
  u: () => document.querySelector('.notice form')?.requestSubmit(),
}

// fieldOf returns a row's own field, or else the one for a new message to its agent.
const fieldOf = row => row.querySelector('textarea') ?? fields().find(field => row.dataset.agent && field.dataset.draft === `${row.dataset.agent} 0`)

// textTimer runs while keys count as text that has no field. textHint is what says so on the page.
let textTimer, textHint

// expectText is called when the person is likely to type. If no field has the focus, the letters of that text would act
// as shortcuts on rows that nobody chose. So they do nothing, until the person has paused for long enough to see that.
export function expectText() {
  if (document.activeElement.matches('textarea')) return
  clearTimeout(textTimer)
  textTimer = setTimeout(expectShortcuts, readingTime)
}

function expectShortcuts() {
  clearTimeout(textTimer)
  textHint?.remove()
  textTimer = textHint = undefined
}
addEventListener('click', expectShortcuts)

// dropText ignores a key of a text that has no field. It says so below the notice, which may be about the last send.
function dropText(event) {
  event.preventDefault()
  expectText()
  if (textHint?.isConnected) return
  const notices = document.getElementById('notices'), box = notices.querySelector('.notice > div') ?? notices
  textHint = document.createElement('div')
  textHint.className = box === notices ? 'notice' : 'waits'
  textHint.textContent = 'No field takes this text. To use the shortcuts, press Esc or wait a moment.'
  box.append(textHint)
}

// isText reports whether a key would write in a field, or send it.
const isText = ({ key, ctrlKey, metaKey, altKey }) => key === 'Enter' || key.length === 1 && !(ctrlKey || metaKey || altKey)

// A text that is typed while the next page loads goes on there, where no field has the focus.
let isLeaving = false
addEventListener('beforeunload', () => { isLeaving = true })
addEventListener('input', () => isLeaving && remember('typing', true))

function arrive() {
  isLeaving = false
  if (recall('typing')) expectText()
  remember('typing', null)
}
arrive()
addEventListener('pageshow', ({ persisted }) => persisted && arrive())

// leave keeps the draft, and the row for the next key.
function leave(field) {
  const row = field.closest('[data-row]')
  row ? select(row) : field.blur()
}

document.addEventListener('keydown', event => {
  if (event.key === 'Escape' || event.key === 'Tab') expectShortcuts()
  if (event.key === 'Escape') document.querySelector(':modal')?.close() // at once, so that this key also leaves the field behind it
  if (document.querySelector(':modal')) return

  const focus = document.activeElement, typing = focus.matches('input, textarea')
  if (textTimer && !typing && isText(event)) return dropText(event)
  if (typing && event.key === 'Enter' && (event.ctrlKey || event.metaKey)) focus.form.requestSubmit()
  if (!typing && event.key === 'Enter' && event.repeat) event.preventDefault() // a held key acts once
  if (typing && event.key === 'Escape' && !event.isComposing) leave(focus)
  if (typing || event.ctrlKey || event.metaKey || event.altKey || !keys[event.key]) return
  event.preventDefault()
  if (!event.repeat || event.key !== 'd') keys[event.key]()
  if (event.key === 'a') expectText()
})
