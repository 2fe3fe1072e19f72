// Package private lets an exported type offer something to our other packages without an exported
// name, which could never be taken back.
package private

// Offer is embedded under an unexported alias. Its method can be called only through [Of].
type Offer[T any] struct{ value *T } // a pointer keeps the embedding type comparable

// New returns an offer of value.
func New[T any](value T) Offer[T] { return Offer[T]{&value} }

func (o Offer[T]) offered() *T { return o.value }

// Of returns what v offers, or the zero value.
func Of[T any](v any) (value T) {
	if o, ok := v.(interface{ offered() *T }); ok && o.offered() != nil {
		return *o.offered()
	}
	return value
}
