package private

// Self holds a store's pointer to itself. The store embeds it under an unexported alias. A user's
// type that embeds the store inherits the Self along with the store's optional methods, but is not
// equal to that pointer. That is how [Wraps] tells the two apart.
type Self struct{ value any }

// NewSelf returns the Self of a store, which must be a pointer.
func NewSelf(store any) Self { return Self{store} }

func (s Self) self() any { return s.value }

// Wraps reports whether v embeds one of our stores, and is not that store itself.
func Wraps(v any) bool {
	inner, ok := v.(interface{ self() any })
	return ok && inner.self() != v
}
