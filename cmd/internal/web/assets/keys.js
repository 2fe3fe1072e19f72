// The keys that ? lists. The selected row is the one with the focus, and a key acts on no other.
import { fields } from './drafts.js'

const selected = () => document.activeElement.closest('[data-row]:not(.gone)')
const focusable = row => row.matches('[tabindex]:not(:has(a))') ? row : row.querySelector('a')
const keys = {
  '/': () => document.getElementById('find').focus(),
  '?': () => document.getElementById('keys').showModal(),
  j: () => step(1), k: () => step(-1),
  a() {
    const row = selected()
    if (row?.closest('#thread')) answerLinkOf(row)?.click()
    const field = row && !row.closest('#thread') ? fieldOf(row) : document.querySelector('#talk > .write textarea, #payload > .write textarea')
    field?.closest('details')?.setAttribute('open', '')
    field?.focus()
  },
  d: () => selected()?.querySelector('[data-stays]:is([action="/do/ack"], [action="/do/aside"])')?.requestSubmit(),
  u: () => document.querySelector('.notice form')?.requestSubmit(),
}

// answerLinkOf returns the link that turns a conversation's field to a row's open message, or else to a new message.
const answerLinkOf = row => row.querySelector('[data-re]') ?? document.querySelector('.write [data-re]')

// fieldOf returns a row's own field, or else the one for a new message to its agent.
const fieldOf = row => row.querySelector('textarea') ?? fields().find(field => row.dataset.agent && field.dataset.draft === `${row.dataset.agent} 0`)

const rows = () => [...document.querySelectorAll('[data-row]:not(.gone)')].filter(row => row.checkVisibility() && focusable(row))
const place = () => rows().indexOf(document.activeElement.closest('[data-row]'))
function focusRow(at) {
  const all = rows()
  if (all.length) focusable(all[Math.max(0, Math.min(all.length - 1, at))]).focus()
}
const step = by => focusRow(place() < 0 ? 0 : place() + by)

// keepFocus makes a change. If that removes what has the focus, the row in its place gets it.
export function keepFocus(change) {
  const at = place(), had = document.activeElement
  change()
  if (had !== document.body && !had.checkVisibility({ visibilityProperty: true })) focusRow(at)
}

// leave keeps the draft, and the row for the next key.
function leave(field) {
  const row = field.closest('[data-row]')
  row ? focusable(row).focus() : field.blur()
}

document.addEventListener('keydown', event => {
  const typing = event.target.matches('input, textarea')
  if (typing && event.key === 'Enter' && (event.ctrlKey || event.metaKey)) event.target.form.requestSubmit()
  if (typing && event.key === 'Escape' && !event.isComposing) leave(event.target)
  if (typing || event.ctrlKey || event.metaKey || event.altKey || !keys[event.key]) return
  event.preventDefault()
  if (!event.repeat || event.key !== 'd') keys[event.key]()
})
