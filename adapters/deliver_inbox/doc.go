// Package deliverinbox delivers entries by publishing them to a queue of the inbox, where programs and agents can pull
// them (OUT-15). Start with [Deliverer.Deliver].
//
// The payload is the entry as JSON. The key is the entry's session, so a subscription can select the entries for one
// session. The entry's id is the dedupe id, so the queue receives only one item no matter how often the entry is sent
// within a day.
package deliverinbox
