// Package inbox has the rules of the inbox: which subscriber gets which item and when, what an ack
// or a lease does, what retention removes, and what a pull prints.
//
// All functions are pure: none reads a clock, a file or a database. The current time and new ids
// are arguments, and times are whole Unix seconds. docs/rules.md explains rule numbers such as
// PULL-9.
//
// Comments name the settings of a subscription as the command line does. For example, "under share
// one" means that Rules.Share is [One], and "under select latest" that Rules.Select is [Latest].
//
// Start with record.go for the stored types and rules.go for the settings of a subscription.
// window.go and pull.go then show how a pull chooses its items.
package inbox
