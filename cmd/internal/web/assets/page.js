// Scripts are optional: each page and each form works without them.
import { draftsFor, dropSent, isInUse, messageOf, restoreDrafts, tokenOf } from './drafts.js'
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
  if (answer.ok) return page
  throw new Error((page.getElementById('error') ?? page.querySelector('h1') ?? page.body).textContent, { cause: answer.status })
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
  document.getElementById('main').classList.remove('deleted')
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
  notices.innerHTML = '<div class="notice"><div><b class="state"></b></div><a class="close" href="" aria-label="Close"></a></div>'
  notices.querySelector('b').textContent = message
}

// setQuery changes the address in place. Without a value, it removes the name.
function setQuery(name, value) {
  const url = new URL(location)
  value ? url.searchParams.set(name, value) : url.searchParams.delete(name)
  history.replaceState(null, '', url)
}

// address returns that of the page as it is shown. For a conversation, it says how far back that has been loaded, and
// which messages have drafts. If keepsField is set, a field that is in use keeps its message.
function address(keepsField) {
  const url = new URL(location), query = url.searchParams
  if (!agent) return url
  const oldest = document.querySelector('#thread > article'), field = document.querySelector('#talk textarea')
  if (oldest) query.set('from', oldest.id.replace('letter-', ''))
  for (const message of draftsFor(agent)) query.append('draft', message)
  if (!keepsField) query.delete('re')
  else if (field && isInUse(field)) query.set('re', messageOf(field.dataset.draft))
  return url
}

function refresh() {
  if (due || paused || outdated || document.hidden) return
  due = true
  inTurn(async () => {
    due = false
    show(await load(address(true)))
  }, ({ cause }) => {
    const isDeleted = cause === 404 && document.getElementById('deleted') !== null
    if (isDeleted) document.getElementById('main').classList.add('deleted')
    say(isDeleted ? 'live' : 'live: no answer')
  })
}

// submit sends a form without leaving the page. seen confirms the form's question. A draft is dropped only once it is stored.
function submit(form, seen = []) {
  const field = form.querySelector('textarea'), text = field?.value, action = form.action
  const body = new URLSearchParams(new FormData(form))
  body.set('once', (field && tokenOf(field)) ?? crypto.randomUUID()) // a button may be used again after an undo
  for (const fact of seen) body.append('seen', fact)

  const slow = setTimeout(complain, 2000, { message: 'Not stored yet: tundish web is slow to answer.' })
  inTurn(async () => {
    body.set('back', address(!field))
    const page = await load(action, { method: 'POST', body }).finally(() => clearTimeout(slow))
    if (page.getElementById('question')) return ask(page.getElementById('question'), form)
    if (field) { dropSent(field, text); setQuery('re') }
    form.classList.add('sent')
    keepFocus(() => {
      notices.replaceChildren(...page.getElementById('notices').children)
      show(page)
    })
    form.classList.remove('sent')
    expireNotice()
    if (field) document.getElementById('scroll')?.scrollTo(0, 0)
  }, complain)
}

// ask shows the question about a form as a notice, so that the form's draft stays in view.
function ask(question, form) {
  const seen = new FormData(question.querySelector('form')).getAll('seen'), confirm = question.querySelector('button')
  complain({ message: [...question.querySelectorAll('p')].map(p => p.textContent).join(' ') })
  const draft = form.querySelector('textarea').dataset.draft
  confirm.onclick = () => {
    notices.replaceChildren()
    if (form.querySelector('textarea').dataset.draft === draft) submit(form, seen) // another tab may have sent it, and so freed the form
  }
  notices.querySelector('b').after(confirm)
  refresh()
}

addEventListener('submit', event => {
  if (!event.target.matches('.write, [data-stays]')) return
  event.preventDefault()
  submit(event.target)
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
  '[data-re]'(link) { // nothing is loaded here, so the next letter that is typed reaches the new field
    const field = document.querySelector('#talk textarea')
    if (messageOf(field.dataset.draft) !== link.dataset.re) {
      field.form.replaceWith(document.importNode(document.getElementById(`field-${link.dataset.re}`).content, true))
      setQuery('re', link.dataset.re)
      restoreDrafts()
    }
    document.querySelector('#talk textarea').focus()
  },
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
} else {
  addEventListener('pageshow', ({ persisted }) => persisted && location.reload()) // Back must not show a question that is answered
}
