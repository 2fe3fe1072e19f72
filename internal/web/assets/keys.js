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
}
function step(by) {
  const rows = [...document.querySelectorAll('[data-row]:not(.gone)')].filter(r => r.offsetParent && focusable(r))
  const at = rows.indexOf(document.activeElement.closest('[data-row]'))
  focusable(rows[at < 0 ? 0 : Math.max(0, Math.min(rows.length - 1, at + by))] ?? document.body)?.focus()
}
document.addEventListener('keydown', event => {
  const typing = event.target.matches('input, textarea')
  if (typing && event.key === 'Enter' && (event.ctrlKey || event.metaKey)) event.target.form.requestSubmit()
  if (typing || event.ctrlKey || event.metaKey || event.altKey || !keys[event.key]) return
  event.preventDefault()
  keys[event.key]()
})
