// Package app is the Go API of the inbox. Most programs get an [Inbox] from tundish.Open. Use [New]
// to choose the store yourself, such as the memory store in a test:
//
//	mail, err := app.New(app.Options{
//		Store: memory.New().Open(), Expressions: jq.New(), Payloads: payload.New(),
//	})
//
// Programs publish JSON items to queues, and subscribers read them through subscriptions.
// Most programs need only these ten methods:
//
//   - [Inbox.Publish] stores an item.
//   - [Inbox.Consume] runs a worker, with retries and dead letters.
//   - [Inbox.Subscribe], [Inbox.Pull], [Inbox.Ack] and [Inbox.Nack] read step by step, as an agent does.
//   - [Inbox.List] shows items and dead letters, and [Inbox.Unpark] retries those.
//   - [Inbox.Send] writes to an agent or a person, and [Inbox.Reply] answers a message.
//
// The other methods serve maintenance, sessions and the web page.
//
// Each use case loads facts from the store, lets package inbox decide, and stores the result. To
// read the code, start with inbox.go, and then publish.go and pull.go. The files of a larger use
// case share a prefix, such as consume, retain or window.
package app
