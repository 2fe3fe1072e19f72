// Changes the page into a newer one. What a person has typed, opened or pointed at stays in place.
import { hasDraft } from './drafts.js'

const hovered = selector => [...document.querySelectorAll(`main :is(${selector}):hover`)].pop()

// postponed is the list whose order must wait until the pointer has left it.
export let postponed

export function update(page) {
  const focus = document.activeElement, pointed = hovered('a, button, summary, textarea, li[data-row], tr')
  postponed = undefined
  keepOlderMessages(page)
  keepRowsAbove(hovered('li[id][data-row], tr[id]'), page)
  const reading = document.getElementById('scroll')?.scrollTop < -20 // else the conversation follows its end
  steady(pointed ?? (focus.matches('textarea') ? focus : null), () => steady(reading ? document.querySelector('article:last-of-type') : null, () => {
    for (const id of ['main', 'pages']) morphChildren(document.getElementById(id), page.getElementById(id))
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

// keepRowsAbove edits the new page: new rows come below the pointer, and old ones leave a gap.
function keepRowsAbove(row, page) {
  if (!row) return
  const list = row.parentElement, rows = [...list.children]
  const wanted = rows.map(old => page.getElementById(old.id)).find(Boolean)?.parentElement ?? (list.id && page.getElementById(list.id))
  if (!wanted) return
  const kept = rows.slice(0, rows.indexOf(row) + 1).filter(old => old.id).map(old => {
    const gap = old.cloneNode(true)
    gap.classList.toggle('gone', !hasDraft(old))
    return page.getElementById(old.id) ?? gap
  })
  if (kept.some((one, i) => one !== wanted.children[i])) postponed = list
  wanted.prepend(...kept)
}

// keepOlderMessages edits the new page, which has only the end of a conversation.
function keepOlderMessages(page) {
  const first = page.querySelector('#older + article'), same = first && document.getElementById(first.id)
  if (!same || same.parentElement.dataset.with !== first.parentElement.dataset.with) return
  const shown = [...same.parentElement.children]
  page.getElementById('older').replaceWith(...shown.slice(0, shown.indexOf(same)).map(old => old.cloneNode(true)))
}

function morphChildren(from, to) {
  const ids = new Set([...to.children].map(child => child.id))
  for (const old of [...from.children]) if (old.id && !ids.has(old.id) && !hasDraft(old)) old.remove()
  let at = from.firstChild
  for (const want of [...to.childNodes]) {
    while (at?.id && !ids.has(at.id)) at = at.nextSibling // it has a draft
    const have = want.id ? from.children.namedItem(want.id) : at?.id ? null : at
    if (have?.nodeName !== want.nodeName) {
      if (want.matches?.('[id][data-row]')) want.classList.add('new')
      from.insertBefore(want, at)
      continue
    }
    if (have === at) at = at.nextSibling
    else if (at instanceof Text && at.nextSibling === have) { at.remove(); at = have.nextSibling } // a move would lose scroll and selection
    else from.insertBefore(have, at)
    morph(have, want)
  }
  while (at) {
    const old = at
    at = at.nextSibling
    if (!hasDraft(old)) old.remove()
  }
}

function morph(have, want) {
  if (have.isEqualNode(want)) return
  if (!(have instanceof Element)) { have.data = want.data; return }
  // A form keeps its target while it has a draft, or the pointer is on its button.
  if (have.matches('form') && (hasDraft(have) || have.matches(':hover:not(.write, .sent)'))) return
  for (const { name } of [...have.attributes]) if (!want.hasAttribute(name) && name !== 'open') have.removeAttribute(name)
  for (const { name, value } of want.attributes) if (have.getAttribute(name) !== value && name !== 'open') have.setAttribute(name, value)
  morphChildren(have, want)
}
