// The keys that ? lists.
const focusable = row => row.querySelector('a')
const keys = {
  '/': () => document.getElementById('find').focus(),
  '?': () => document.getElementById('keys').showModal(),
  j: () => step(1), k: () => step(-1),
  a() {
    const row = document.activeElement.closest('[data-row]') ?? document
    const details = row.querySelector('.answer') ?? document.querySelector('.answer')
    if (details) details.open = true
    const field = details?.querySelector('textarea') ?? document.querySelector('textarea')
    field?.focus()
  },
  d: () => document.activeElement.closest('[data-row]')?.querySelector('form[action="/do/ack"], form[action="/do/aside"]')?.requestSubmit(),
  u: () => document.querySelector('.notice form')?.requestSubmit(),
}
const rows = () => [...document.querySelectorAll('[data-row]:not(.gone)')].filter(r => r.offsetParent && focusable(r))
const place = () => rows().indexOf(document.activeElement.closest('[data-row]'))
function focusRow(at) {
  const all = rows()
  focusable(all[Math.max(0, Math.min(all.length - 1, at))] ?? document.body)?.focus()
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
