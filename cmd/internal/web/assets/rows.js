// The selected row is the one with the focus. Rows are remembered by their ids, because a position may soon be another's.
import { isTouch } from './morph.js'

const rowOf = element => element.closest('[data-row]:not(.gone)')
export const selected = () => rowOf(document.activeElement)

const focusable = row => row.querySelector('[data-opens]') ?? row.querySelector('a') ?? (row.matches('[tabindex]') ? row : null)
const rows = () => [...document.querySelectorAll('[data-row]:not(.gone)')].filter(row => row.checkVisibility() && focusable(row))
const find = id => rows().find(row => row.id === id)
export const select = row => row && focusable(row).focus()

// neighborsOf returns the ids of the rows after and before a row, the nearest first.
function neighborsOf(row) {
  const ids = rows().map(({ id }) => id), at = ids.indexOf(row.id)
  return { after: ids.slice(at + 1), before: ids.slice(0, Math.max(0, at)).reverse() }
}

// lostPlace has the neighbors of a row that was selected when it left the page.
let lostPlace
addEventListener('focusin', () => { lostPlace = undefined })

// step selects the next row for 1, and the previous one for -1.
export function step(by) {
  const row = selected(), place = row ? neighborsOf(row) : lostPlace
  if (!place) return select(rows()[0])
  const [ahead, behind] = by > 0 ? [place.after, place.before] : [place.before, place.after]
  select(find(ahead.find(find)) ?? row ?? find(behind.find(find)) ?? rows()[0])
}

// keepPlace makes a change. If that removes the selected row, nothing is selected, but j and k go on from its place.
export function keepPlace(change) {
  const place = selected() && neighborsOf(selected())
  change()
  if (place && !selected()) lostPlace = place
}

// planMove notes which row follows that of a form, in the same column. It returns a function that makes the change
// which the form has caused, and then selects that row, or nothing if it is gone. The focus stays if the person has
// moved it meanwhile, or can go on writing.
export function planMove(form) {
  const row = rowOf(form)
  if (!row) return change => change()
  const next = find(neighborsOf(row).after[0]), nextID = next?.closest('.side') === row.closest('.side') ? next.id : undefined

  return change => {
    const hasMoved = document.activeElement !== document.body && !row.contains(document.activeElement)
    change()
    const canWriteOn = selected() && document.activeElement.closest('.write')
    if (hasMoved || canWriteOn) return
    document.activeElement.blur()
    lostPlace ??= row.isConnected ? neighborsOf(row) : undefined
    select(find(nextID))
  }
}

const controls = 'main :is([data-re], button, summary, textarea)' // other links only open a page
const settling = new Map() // a timer for each control that has just appeared or moved

// guardTaps makes a change. Nothing holds a row in place for a finger, so a control that the change adds or moves ignores
// taps for a second.
export function guardTaps(change) {
  const measure = () => new Map([...document.querySelectorAll(controls)].map(control => [control, control.getBoundingClientRect().top]))
  const before = measure()
  change()
  for (const [control, top] of measure()) {
    if (Math.abs(top - before.get(control)) < 10) continue
    clearTimeout(settling.get(control))
    settling.set(control, setTimeout(() => settling.delete(control), 1000))
  }
}

for (const type of ['mousedown', 'click']) addEventListener(type, event => { // mousedown moves the focus
  if (!isTouch || !event.detail || !settling.has(event.target.closest(controls))) return
  event.preventDefault()
  event.stopImmediatePropagation()
}, { capture: true })
