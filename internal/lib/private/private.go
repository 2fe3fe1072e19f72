// Package private is a back door around the frozen API. It lets an exported type, such as a store,
// give a value to our other packages without an exported method, which could never be removed
// again. The type embeds an [Offer], and the other package reads it with [Of].
package private

// Offer carries a value of type T. Embed it under an unexported alias, so that the field is
// unexported too. Its one method is unexported, so only [Of] can call it.
type Offer[T any] struct{ value *T } // a pointer keeps the embedding type comparable

// New returns an Offer that carries value.
func New[T any](value T) Offer[T] { return Offer[T]{&value} }

func (o Offer[T]) offered() *T { return o.value }

// Of returns the value in the Offer[T] that v embeds, or the zero value if v has none.
func Of[T any](v any) (value T) {
	if o, ok := v.(interface{ offered() *T }); ok && o.offered() != nil {
		return *o.offered()
	}
	return value
}

// As is [Of] for an Offer[any], whose value several packages use through interfaces of their own. It
// returns nil if the value does not implement the interface.
func As[Interface any](v any) Interface {
	value, _ := Of[any](v).(Interface)
	return value
}
