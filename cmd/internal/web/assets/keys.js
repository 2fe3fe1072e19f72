// The keys that ? lists. A key acts on no row but the selected one.
import { fields } from './drafts.js'
import { agent, holdField, pointField } from './field.js'
import { select, selected, step } from './rows.js'

const keys = {
  '/': () => document.getElementById('find').focus(),
  '?': () => document.getElementById('keys').showModal(),
  j: () => step(1), k: () => step(-1),
  a() {
    const row = selected()
    const isOfConversation = agent && (row?.closest('#thread') || row?.dataset.agent === agent)
    if (isOfConversation) return pointField(row.querySelector('[data-re]')?.dataset.re ?? '0')
    const field = row ? fieldOf(row) : document.querySelector('#talk > .write textarea, #payload > .write textarea')
    field?.closest('details')?.setAttribute('open', '')
    field?.focus()
    holdField(field)
  },
  d: () => selected()?.querySelector('[data-stays]:is([action="/do/ack"], [action="/do/aside"])')?.requestSubmit(),
  u: () => document.querySelector('.notice form')?.requestSubmit(),
}

// fieldOf returns a row's own field, or else the one for a new message to its agent.
const fieldOf = row => row.querySelector('textarea') ?? fields().find(field => row.dataset.agent && field.dataset.draft === `${row.dataset.agent} 0`)

// leave keeps the draft, and the row for the next key.
function leave(field) {
  const row = field.closest('[data-row]')
  row ? select(row) : field.blur()
}

// While a notice asks something, Tab leads to its buttons.
function tabToChoices(event) {
  const choice = document.querySelector('[data-choice]')
  if (!choice || event.shiftKey || !event.target.closest('[data-row], .write')) return
  event.preventDefault()
  choice.focus()
}

document.addEventListener('keydown', event => {
  const typing = event.target.matches('input, textarea')
  if (typing && event.key === 'Enter' && (event.ctrlKey || event.metaKey)) event.target.form.requestSubmit()
  if (!typing && event.key === 'Enter' && event.repeat) event.preventDefault() // a held key acts once
  if (event.key === 'Tab') tabToChoices(event)
  if (typing && event.key === 'Escape' && !event.isComposing) leave(event.target)
  if (typing || event.ctrlKey || event.metaKey || event.altKey || !keys[event.key]) return
  event.preventDefault()
  if (!event.repeat || event.key !== 'd') keys[event.key]()
})
