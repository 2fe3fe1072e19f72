// Scripts are optional: each page and each form works without them.
import { draftKeys, dropSent, fields, isInUse, messageOf, restoreDrafts, sentFrom, tokenOf } from './drafts.js'
import { conversationField, followQuestion, pointField, releaseField, startField } from './field.js'
import { expectText } from './keys.js'
import { listen } from './live.js'
import { postponed, steady, update } from './morph.js'
import { guardTaps, keepPlace, planMove } from './rows.js'

const live = document.getElementById('live'), notices = document.getElementById('notices')
let paused = false, outdated = false, due = false, silent = false, last = Promise.resolve()

// inTurn runs requests one after the other, so that an older page never replaces a newer one.
const inTurn = (request, failed) => last = last.then(request).catch(failed)

// latest is the text of the last page that was loaded, and its tag. The server does not send an unchanged page again.
let latest = {}
addEventListener('pageshow', () => { latest = {} }) // after Back, its forms need new tokens

async function load(address, options) {
  const known = latest, headers = known.tag && !options ? { 'If-None-Match': known.tag } : {}
  const answer = await fetch(address, { signal: AbortSignal.timeout(60_000), headers, ...options })
    .catch(() => { throw new Error('tundish web did not answer. Check that it is running, and try again.') })
  const text = await answer.text(), isUnchanged = answer.status === 304
  latest = isUnchanged ? known : { text, tag: answer.headers.get('ETag') }
  const page = new DOMParser().parseFromString(latest.text, 'text/html')
  if (answer.ok || isUnchanged) return Object.assign(page, { source: new URL(answer.url) })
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
  if (!outdated) guardTaps(() => keepPlace(() => update(page)))
  document.getElementById('main').classList.remove('deleted')
  complete()
  say('live')
}

function complete() {
  restoreDrafts()
  followQuestion()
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

// takeQuery removes a parameter from the address, so that it counts only once. It returns its value, or null.
function takeQuery(name) {
  const url = new URL(location), value = url.searchParams.get(name)
  url.searchParams.delete(name)
  history.replaceState(null, '', url)
  return value
}

// address returns that of the page as it is shown. For a conversation, it says how far back that has been loaded, and
// what its field answers. For the first page, it names the answers that are being written, except in the field sending.
function address(sending) {
  const url = new URL(location), query = url.searchParams
  const oldest = document.querySelector('#thread > article')
  if (oldest) query.set('from', oldest.id.replace('letter-', ''))
  if (conversationField()) query.set('draft', conversationField().dataset.draft)
  if (!document.getElementById('needs')) return url

  const keys = new Set([...fields().filter(isInUse).map(field => field.dataset.draft), ...draftKeys()])
  keys.delete(sending?.dataset.draft)
  for (const key of keys) if (messageOf(key) !== '0') query.append('draft', key)
  return url
}

function refresh() {
  if (due || paused || outdated || document.hidden) return
  due = true
  inTurn(async () => {
    due = false
    show(await load(address()))
  }, ({ cause }) => {
    const isDeleted = cause === 404 && document.getElementById('deleted') !== null
    if (isDeleted) document.getElementById('main').classList.add('deleted')
    say(isDeleted ? 'live' : 'live: no answer')
  })
}

const valuesOf = form => new URLSearchParams(new FormData(form))
const warnIfSlow = () => setTimeout(() => document.querySelector(':modal') || complain({ message: 'Not stored yet: tundish web is slow to answer.' }), 2000)

// A form that was submitted before the last dialog opened gets none of its own, which would catch keys meant for the page.
let dialogsOpened = 0

// submit sends a form without leaving the page. A draft is dropped only once it is stored.
function submit(form) {
  const body = valuesOf(form), field = form.querySelector('textarea'), action = form.action
  const moveOn = planMove(form), sentBefore = sentFrom(field).length, dialogsBefore = dialogsOpened
  const setToken = () => body.set('once', (field && tokenOf(field)) ?? crypto.randomUUID()) // a button may be used again after an undo
  let text = field?.value
  setToken()

  let slow = warnIfSlow()
  const post = body => load(action, { method: 'POST', body }).finally(() => clearTimeout(slow))
  inTurn(async () => {
    const sentMeanwhile = sentFrom(field).slice(sentBefore)
    if (sentMeanwhile && text.startsWith(sentMeanwhile)) { // only the rest is new, and it is no surprise that the message is closed
      text = text.slice(sentMeanwhile.length)
      if (!text.trim()) return clearTimeout(slow)
      body.set('text', text.trimStart())
      body.delete('open')
      setToken()
    }

    if (body.get('back').split('?')[0] === location.pathname) body.set('back', address(field))
    let page = await post(body)
    if (page.getElementById('question') && dialogsOpened > dialogsBefore) throw new Error('An action was skipped, because it was not confirmed.')
    while (page.getElementById('question')) {
      const confirmed = await ask(page.getElementById('question'))
      if (!confirmed) return refresh()
      if (field && !field.value.includes(text)) throw new Error('Nothing was sent, because the draft has changed.')
      slow = warnIfSlow()
      page = await post(valuesOf(confirmed))
    }

    if (field) dropSent(field, text)
    if (page.source.pathname !== location.pathname) return location.replace(page.source)
    const wasWriting = field && form.matches(':focus-within:not(:has(button:focus-visible))') // Tab ends a text
    form.classList.add('sent')
    moveOn(() => {
      notices.replaceChildren(...page.getElementById('notices').children)
      if (field && field === conversationField()) document.getElementById('scroll').scrollTo(0, 0)
      show(page)
    })
    form.classList.remove('sent')
    releaseField(form, body.get('item'))
    if (wasWriting) expectText()
    expireNotice()
  }, complain)
}

// ask shows a question in a modal dialog, and resolves to the form that confirms it, if any. Other requests wait for it.
function ask(question) {
  const dialog = Object.assign(document.createElement('dialog'), { id: 'confirm', ariaLabel: 'Confirmation' })
  document.body.appendChild(dialog).append(question)
  notices.replaceChildren()
  dialog.showModal()
  dialogsOpened++
  return new Promise(resolve => {
    for (const form of dialog.querySelectorAll('form')) Object.assign(form, { method: 'dialog', onsubmit: () => resolve(form) })
    dialog.querySelector('form.back').onsubmit = expectText // a space in the middle of a sentence may have pressed it
    dialog.onclose = () => { dialog.remove(); resolve() }
  })
}

addEventListener('submit', event => {
  if (!event.target.matches('[method=post]')) return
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
  '[data-re]': link => pointField(link.dataset.re) || location.assign(link.href),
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

takeQuery('done') // so that a reload does not say it again
startField(takeQuery('re'))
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
