// A draft is stored under the key of its message, so it follows that message to each page and tab.
const inbox = `${document.body.dataset.inbox}\n`

// Storage may be full or forbidden. Then a draft lasts as long as its page.
export function recall(key) {
  try { return JSON.parse(localStorage.getItem(inbox + key)) } catch { return null }
}
export function remember(key, value) {
  try { value ? localStorage.setItem(inbox + key, JSON.stringify(value)) : localStorage.removeItem(inbox + key) } catch {}
}

const fields = (within = document) => [...within.querySelectorAll('[data-draft]')]
export const hasDraft = node => node instanceof Element && fields(node).some(field => field.value)

// The form's token is kept too: a draft whose answer was lost can be sent again, and counts once.
export function saveDraft(field) {
  const drafts = recall('drafts') ?? {}
  delete drafts[field.dataset.draft]
  if (field.value) drafts[field.dataset.draft] = { text: field.value, once: field.form.once.value }
  remember('drafts', drafts)
}

export function restoreDrafts(replace = false) {
  const drafts = recall('drafts') ?? {}
  for (const field of fields().filter(field => replace || !field.value)) {
    const draft = drafts[field.dataset.draft]
    field.value = draft?.text ?? ''
    if (!draft) continue
    field.form.once.value = draft.once
    field.closest('details')?.setAttribute('open', '')
  }
}

// draftFor returns the message that the latest draft for an agent answers: '0' for none.
export const draftFor = agent => Object.keys(recall('drafts') ?? {}).map(key => key.split(' ')).findLast(([to]) => to === agent)?.[1]

addEventListener('input', ({ target }) => target.dataset.draft && saveDraft(target))
addEventListener('storage', ({ key }) => key === `${inbox}drafts` && restoreDrafts(true))
addEventListener('pageshow', ({ persisted }) => persisted && restoreDrafts(true))
