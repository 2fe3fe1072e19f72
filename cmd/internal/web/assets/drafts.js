// A draft is stored under the key of its message or agent, so it follows that to each page and tab.
const inbox = `${document.body.dataset.inbox}\n`

// Storage may be full or forbidden. Then a draft lasts as long as its page.
export function recall(key) {
  try { return JSON.parse(localStorage.getItem(inbox + key)) } catch { return null }
}
export function remember(key, value) {
  try { value ? localStorage.setItem(inbox + key, JSON.stringify(value)) : localStorage.removeItem(inbox + key) } catch {}
}

export const fields = () => [...document.querySelectorAll('[data-draft]')]

// A field that is in use stays on the page. Sending frees it, even if it still has the focus.
export const isInUse = field => field.value !== '' || field === document.activeElement && !field.form.matches('.sent')

// Each draft has a token of its own. So one whose answer was lost can be sent again and counts once, while the
// next one counts even if it has the same words.
const tokens = new WeakMap()
export const tokenOf = field => tokens.get(field)

export function saveDraft(field) {
  const drafts = recall('drafts') ?? {}
  delete drafts[field.dataset.draft]
  tokens.set(field, field.value ? tokens.get(field) ?? crypto.randomUUID() : undefined)
  if (field.value) drafts[field.dataset.draft] = { text: field.value, once: tokens.get(field) }
  remember('drafts', drafts)
}

// sentFrom returns all that a field has sent so far, as one text.
const sent = new WeakMap()
export const sentFrom = field => sent.get(field) ?? ''

// dropSent removes what was sent from a draft. What has been typed since is a new one.
export function dropSent(field, text) {
  sent.set(field, sentFrom(field) + text)
  if (!field.value.startsWith(text)) return
  field.value = field.value.slice(text.length)
  tokens.delete(field)
  saveDraft(field)
}

export function restoreDrafts(replace = false) {
  const drafts = recall('drafts') ?? {}
  for (const field of fields().filter(field => replace || !field.value)) {
    const draft = drafts[field.dataset.draft]
    field.value = draft?.text ?? ''
    tokens.set(field, draft?.once)
    if (draft) field.closest('details')?.setAttribute('open', '')
  }
}

// messageOf returns the id of the message that a key's draft answers: '0' for none.
export const messageOf = key => key.split(' ')[1]

// draftKeys returns the keys of all drafts, the latest first.
export const draftKeys = () => Object.keys(recall('drafts') ?? {}).reverse()

addEventListener('input', ({ target }) => target.dataset.draft && saveDraft(target))
addEventListener('storage', ({ key }) => key === `${inbox}drafts` && restoreDrafts(true))
addEventListener('pageshow', ({ persisted }) => persisted && restoreDrafts(true))
