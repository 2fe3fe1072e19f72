// Changes the page into a newer one. What a person has typed, opened or pointed at stays in place.
// An element with an id stands for one thing: it moves with that thing, and is never used for another.
import { fields, isInUse } from './drafts.js'

// After a tap, a browser still reports that place as hovered, although nothing points at it.
export let isTouch = false
for (const type of ['pointerdown', 'pointermove']) addEventListener(type, ({ pointerType }) => { isTouch = pointerType === 'touch' })
const hovered = selector => isTouch ? undefined : [...document.querySelectorAll(`main :is(${selector}):hover`)].pop()

// A form's field of that name would hide the property id.
const idOf = node => node?.getAttribute?.('id')

// postponed is the list whose order must wait until the pointer has left it.
export let postponed

export function update(page) {
  const focus = document.activeElement, pointed = hovered('a, button, summary, textarea, li[data-row], tr')
  postponed = undefined
  keepRowsInUse(page)
  keepRowsAbove(hovered('li[data-row], tr[data-row]'), page)

  const before = {
    byID: new Map([...document.querySelectorAll('main [id]')].map(element => [idOf(element), element])),
    fieldsInUse: fields().filter(isInUse), pointedForm: hovered('form:not(.write, .sent)'), focus,
  }
  const reading = document.getElementById('scroll')?.scrollTop < -20 // else the conversation follows its end
  steady(pointed ?? (focus.matches('textarea') ? focus : null), () => steady(reading ? document.querySelector('article:last-of-type') : null, () => {
    for (const id of ['main', 'pages']) morphChildren(document.getElementById(id), page.getElementById(id), before)
  }))
  if (focus !== document.activeElement && focus.isConnected) focus.focus({ preventScroll: true })
  document.title = page.title
}

// steady makes a change, and scrolls so that an element keeps its place on the screen.
export function steady(element, change) {
  const top = element?.getBoundingClientRect().top
  change()
  if (!element?.checkVisibility()) return
  const moved = () => Math.round(element.getBoundingClientRect().top - top)
  const box = element.closest('#scroll')
  if (box) return box.scrollBy(0, moved())
  if (moved() > 0) document.body.style.minHeight = `${scrollY + innerHeight + moved()}px`
  if (moved()) scrollBy(0, moved())
}

// counterpart returns the new page's element with the id of an old one. If there is none, it puts copy at the old one's
// place. It returns null if that place cannot be found, because something around it has no id.
function counterpart(old, page, copy = old.cloneNode()) {
  if (!idOf(old)) return null
  const found = page.getElementById(idOf(old))
  if (found) return found
  const parent = counterpart(old.parentElement, page)
  if (!parent) return null

  const siblings = [...old.parentElement.children]
  const previous = siblings.slice(0, siblings.indexOf(old)).map(one => page.getElementById(idOf(one))).findLast(one => one?.parentElement === parent)
  previous ? previous.after(copy) : parent.prepend(copy)
  return copy
}

// keepRowsInUse edits the new page: a row stays in its place for as long as its field is in use. If its message is
// closed, the server has sent a row that says so.
function keepRowsInUse(page) {
  for (const row of fields().filter(isInUse).map(field => field.closest('[data-row]')).filter(Boolean)) {
    const closed = page.querySelector(`#${CSS.escape(row.id)}[data-closed]`)
    closed?.remove()
    counterpart(row, page, closed ?? leftover(row))
  }
}

// leftover returns a copy of a row that the new page lacks, without what may no longer be true.
function leftover(row) {
  const copy = row.cloneNode(true), state = document.createElement('b')
  for (const outdated of copy.querySelectorAll('.do, .session, .branch, .figures, .what > :not(.who), p.waits, .title > .state')) outdated.remove()
  copy.classList.remove('blocks', 'new')
  state.className = 'state'
  state.textContent = 'No longer on this page.'
  copy.querySelector('.who').after(' ', state)
  return copy
}

// keepRowsAbove edits the new page: new rows come below the pointer, and old ones leave a gap.
function keepRowsAbove(row, page) {
  const list = row?.parentElement, wanted = list && counterpart(list, page)
  if (!wanted) return
  const rows = [...list.children]
  const kept = rows.slice(0, rows.indexOf(row) + 1).filter(idOf).map(old => {
    const gap = old.cloneNode(true)
    gap.classList.add('gone')
    return page.getElementById(old.id) ?? gap
  })
  if (kept.some((one, i) => one !== wanted.children[i])) postponed = list
  wanted.prepend(...kept)
}

// targetOf returns what a form does, and to what.
const targetOf = form => [form.getAttribute('action'), ...[...form.querySelectorAll('input')]
  .filter(({ name }) => !['once', 'back', 'open'].includes(name)).map(input => input.getAttribute('value')), form.querySelector('textarea')?.dataset.draft].join('\n')

// canBecome reports whether an old node may be changed into a new one. A link or button with the focus never gets
// another target.
function canBecome(have, want, { focus, pointedForm }) {
  if (have?.nodeName !== want.nodeName) return false
  if (have === focus && have.matches('a')) return have.getAttribute('href') === want.getAttribute('href')
  const hasFocusedButton = want.nodeName === 'FORM' && !have.matches('.write') && have.contains(focus)
  return !hasFocusedButton || have === pointedForm || targetOf(have) === targetOf(want)
}

function morphChildren(from, to, before) {
  const ids = new Set([...to.children].map(idOf))
  for (const old of [...from.children]) if (idOf(old) && !ids.has(idOf(old))) old.remove()
  let at = from.firstChild
  const dropNext = () => { const old = at; at = at.nextSibling; old.remove() }
  for (const want of to.childNodes) {
    while (want instanceof Element && at instanceof Text) dropNext() // or else the element would move, and lose scroll and selection
    const old = idOf(want) ? before.byID.get(idOf(want)) : idOf(at) ? null : at
    const have = canBecome(old, want, before) ? old : want.cloneNode(want.nodeName === 'TEMPLATE') // its content is no child
    before.byID.delete(idOf(want))
    if (have === at) at = at.nextSibling
    else from.insertBefore(have, at)
    morph(have, want, before)
    if (have !== old && want.matches?.('[data-row]')) have.classList.add('new')
  }
  while (at) dropNext()
}

// isHeld reports whether a part of a form must stay as the person has seen it: all of a form under the pointer, all of
// a text field's form if the new one has another target, and the hidden fields of a form that is in use.
function isHeld(have, want, { fieldsInUse, pointedForm }) {
  if (have === pointedForm) return true
  if (have.matches('.write:not(:empty)')) return targetOf(have) !== targetOf(want)
  return have.matches('input') && fieldsInUse.some(({ form }) => form === have.form)
}

function morph(have, want, before) {
  if (have.isEqualNode(want)) return
  if (!(have instanceof Element)) { have.data = want.data; return }
  if (isHeld(have, want, before)) return
  for (const { name } of [...have.attributes]) if (!want.hasAttribute(name) && name !== 'open') have.removeAttribute(name)
  for (const { name, value } of want.attributes) if (have.getAttribute(name) !== value && name !== 'open') have.setAttribute(name, value)
  morphChildren(have, want, before)
}
