// Scripts are optional: each page and each form works without them.
import { draftFor, restoreDrafts, saveDraft } from './drafts.js'
import { keepFocus } from './keys.js'
import { listen } from './live.js'
import { postponed, steady, update } from './morph.js'

const live = document.getElementById('live'), notices = document.getElementById('notices')
const agent = document.getElementById('talk')?.dataset.agent
let paused = false, outdated = false, due = false, silent = false, last = Promise.resolve()

// inTurn runs requests one after the other, so that an older page never replaces a newer one.
const inTurn = (request, failed) => last = last.then(request).catch(failed)

async function load(address, options) {
  const answer = await fetch(address, { signal: AbortSignal.timeout(60_000), ...options })
    .catch(() => { throw new Error('tundish web does not answer. Start it, and try again.') })
  const page = new DOMParser().parseFromString(await answer.text(), 'text/html')
  if (!answer.ok) throw new Error((page.getElementById('error') ?? page.querySelector('h1') ?? page.body).textContent)
  return page
}

function say(text) {
  live.textContent = outdated ? 'live: off, reload' : paused ? 'paused' : text
  live.classList.toggle('off', live.textContent !== 'live')
  silent = text !== 'live'
  document.title = (silent ? '(offline) ' : '') + document.title.replace(/^\(offline\) /, '')
}

function show(page) {
  outdated = page.body.dataset.version !== document.body.dataset.version
  if (!outdated) update(page)
  complete()
  say('live')
}

function complete() {
  restoreDrafts()
  for (const button of document.querySelectorAll('[data-copy]')) button.hidden = !navigator.clipboard
}

// expireNotice removes a mere confirmation once there was time to read it.
function expireNotice() {
  const notice = notices.querySelector('[data-passing]')
  if (notice) setTimeout(() => notice.remove(), 6000)
}

function complain({ message }) {
  notices.innerHTML = '<div class="notice"><b class="state"></b><a class="close" href="" aria-label="Close"></a></div>'
  notices.querySelector('b').textContent = message
}

// setQuery changes the address in place. Without a value, it removes the name.
function setQuery(name, value) {
  const url = new URL(location)
  value ? url.searchParams.set(name, value) : url.searchParams.delete(name)
  history.replaceState(null, '', url)
}

function refresh() {
  if (due || paused || outdated || document.hidden) return
  due = true
  inTurn(async () => {
    due = false
    const url = new URL(location), re = draftFor(agent) // a conversation returns to the message that has a draft
    if (re && !url.searchParams.has('re')) url.searchParams.set('re', re)
    show(await load(url))
  }, () => say('live: no answer'))
}

// Mail is sent without leaving the page. A draft is dropped only once it is stored.
addEventListener('submit', event => {
  const form = event.target, field = form.querySelector('textarea')
  if (!/\/do\/(send|reply|ack|undo|aside|relist)$/.test(form.action)) return
  event.preventDefault()
  const body = new URLSearchParams(new FormData(form)), text = field?.value
  if (!field) { // the button may have come with older messages, and may be used again after an undo
    body.set('back', location.href)
    body.delete('once')
  }
  const slow = setTimeout(complain, 2000, { message: 'Not stored yet: tundish web is slow to answer.' })
  inTurn(async () => {
    const page = await load(form.action, { method: 'POST', body }).finally(() => clearTimeout(slow))
    if (field?.value.startsWith(text)) { field.value = field.value.slice(text.length); saveDraft(field); setQuery('re') }
    form.classList.add('sent')
    // Updates don't bring the older messages of a conversation.
    document.querySelector(`article#letter-${body.get('item')}`)?.classList.toggle('settled', !form.action.endsWith('undo'))
    keepFocus(() => {
      notices.replaceChildren(...page.getElementById('notices').children)
      show(page)
    })
    expireNotice()
    if (field) document.getElementById('scroll')?.scrollTo(0, 0)
  }, complain)
})
addEventListener('input', () => notices.querySelector('form') || notices.replaceChildren())

const clicks = {
  '.close': () => notices.replaceChildren(),
  '[data-copy]': button => navigator.clipboard.writeText(button.previousElementSibling.textContent).then(() => { button.textContent = 'copied' }),
  '.fold summary': summary => steady(summary.parentElement.open ? summary : summary.closest('.message'), () => summary.parentElement.toggleAttribute('open')),
  '.answer summary'({ parentElement: details }) {
    details.toggleAttribute('open')
    details.querySelector('textarea').focus()
  },
  '[data-re]': link => inTurn(async () => {
    const page = await load(link.href), field = document.querySelector('textarea')
    if (!field) return location.assign(link.href)
    setQuery('re', link.dataset.re)
    field.form.replaceWith(page.querySelector('.write'))
    complete()
    document.querySelector('textarea').focus()
  }, complain),
  '#older': link => inTurn(async () => {
    const older = (await load(link.href)).querySelectorAll('#older, #thread > article')
    steady(link.nextElementSibling, () => link.replaceWith(...older))
  }, complain),
  '#live'() {
    if (outdated) location.reload()
    paused = !paused
    say('live')
    refresh()
  },
}
addEventListener('click', event => {
  if (event.detail > 1 && event.target.matches('form button')) event.preventDefault() // the second click may hit another message
  const selector = Object.keys(clicks).find(one => event.target.closest(one))
  if (!selector || event.ctrlKey || event.metaKey) return
  event.preventDefault()
  clicks[selector](event.target.closest(selector))
})

setQuery('done') // so that a reload does not say it again
setQuery('item')
complete()
expireNotice()
if (live) {
  live.hidden = false
  live.title = 'This page shows changes at once. Click to pause it, or to go on.'
  listen(event => {
    if (event === 'error') return say('live: no answer')
    if (event !== 'alive' || silent) refresh()
    if (silent && (paused || document.hidden)) say('live')
  })
  document.addEventListener('visibilitychange', refresh)
  addEventListener('pointerout', ({ target, relatedTarget }) => postponed?.contains(target) && !postponed.contains(relatedTarget) && refresh())
  refresh()
}
