// The field below a conversation. Only this file changes what it answers: an update of the page never does.
import { draftKeys, messageOf, restoreDrafts } from './drafts.js'

const talk = document.getElementById('talk')
export const agent = talk?.dataset.agent
export const conversationField = () => talk?.querySelector(':scope > .write textarea')

// target returns the id of the message that the field answers: '0' for a new message.
const target = () => messageOf(conversationField().dataset.draft)

// The person has chosen the field's target, or has begun to answer it.
let isPointed = false
const isFree = () => !isPointed && !conversationField().value

// Each question and each open message comes with its form. Nothing is loaded, so the next letter reaches the new field.
const formFor = message => document.getElementById(`field-${message}`)?.content

// turnTo reports whether the field now answers a message.
function turnTo(message) {
  if (target() === message) return true
  if (!formFor(message)) return false
  const old = conversationField().form, focus = old.contains(document.activeElement) && document.activeElement.localName
  old.replaceWith(document.importNode(formFor(message), true))
  restoreDrafts()
  if (focus) conversationField().form.querySelector(focus)?.focus({ preventScroll: true })
  return true
}

// pointField makes the person's choice the target. It returns false if the page has no form for that message.
export function pointField(message) {
  if (!conversationField() || !turnTo(message)) return false
  isPointed = true
  conversationField().focus()
  followQuestion()
  return true
}

// latestDraft returns the id of the question or open message with the latest draft, or '0' for a new message.
function latestDraft() {
  const hasForm = key => formFor(messageOf(key))?.querySelector('textarea').dataset.draft === key
  return messageOf(draftKeys().find(hasForm) ?? `${agent} 0`)
}

function reset(message) {
  isPointed = message !== '0'
  turnTo(message)
  followQuestion()
}

// startField is called once, with the message that the link to this page has named, or null.
export function startField(linked) {
  isPointed = linked !== null
  if (conversationField() && !isPointed) reset(latestDraft())
}

// releaseField frees an empty field after the person has sent its form, or has dealt with its message. While it has the
// focus, it does not turn to the draft for another message, because the person may be typing on.
export function releaseField(form, message) {
  const field = conversationField()
  if (field && !field.value && (form === field.form || message === target())) reset(field === document.activeElement ? '0' : latestDraft())
}

function isOnScreen(message) {
  const box = document.getElementById(`letter-${message}`)?.getBoundingClientRect(), frame = document.getElementById('scroll').getBoundingClientRect()
  return !document.hidden && box && Math.min(box.bottom, frame.bottom, innerHeight) > Math.max(box.top, frame.top, 0)
}

// readingTime is how many milliseconds a question must be on the screen before it counts as seen.
export const readingTime = 2000
let awaited, timer

// followQuestion turns a free field to the only waiting question, or else to a new message, once the person has had time
// to see the change. Until then, what they type is meant for the field's old target.
export function followQuestion() {
  if (!conversationField()) return
  const only = talk.dataset.question, wanted = target() === only || isOnScreen(only) ? only : '0'
  const next = isFree() && wanted !== target() ? wanted : undefined
  if (next === awaited) return
  awaited = next
  clearTimeout(timer)
  if (next) timer = setTimeout(() => {
    awaited = undefined
    if (isFree()) turnTo(next)
  }, readingTime)
}

// holdField keeps the question that a field shows, once the person enters that field to answer it, or types in it.
export function holdField(field) {
  if (!field || field !== conversationField()) return
  isPointed ||= target() !== '0'
  followQuestion()
}

for (const type of ['input', 'click', 'keyup']) addEventListener(type, event => holdField(event.target))
for (const type of ['scroll', 'resize', 'visibilitychange']) addEventListener(type, followQuestion, { capture: true })
