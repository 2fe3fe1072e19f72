// Package private declares the ports that are not released. An exported interface or method could
// never change again, so an ability that only this module needs is declared here, where it can.
//
//   - [Store], [Tx] and [Schedule] are what our stores and their transactions offer to app/internal/txn.
//   - [Outbox] is what they offer to package app/outbox.
//   - [Inbox] is what package app offers to our other packages.
//   - context.go has the values that travel in a context, past a documented signature.
//
// An exported type provides a port by embedding an [Offer], which adds nothing to its API.
package private

// Offer carries a value of type T. Embed it under an unexported alias, so that the field is
// unexported too. Its one method is unexported, so only this package can call it.
//
// T must be a named type. [Of] finds an offer by its type, and two spellings of a function's
// signature could drift apart without an error from the compiler.
type Offer[T any] struct{ value *T } // a pointer keeps the embedding type comparable

// New returns an Offer that carries value.
func New[T any](value T) Offer[T] { return Offer[T]{&value} }

func (o Offer[T]) offered() *T { return o.value }

// offerer is a type that embeds an Offer[T].
type offerer[T any] interface{ offered() *T }

// Of returns the value in the Offer[T] that v embeds, or the zero value if v has none.
func Of[T any](v any) (value T) {
	if o, ok := v.(offerer[T]); ok && o.offered() != nil {
		return *o.offered()
	}
	return value
}
