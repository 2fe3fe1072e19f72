package private

// Self is embedded by a store, under an unexported alias, to say which value is the store itself. A
// user's type that embeds the store inherits this together with all fast paths, and [Wraps] can then
// tell the two apart.
type Self struct{ value any }

// NewSelf returns the Self of a store, which must be a pointer.
func NewSelf(store any) Self { return Self{store} }

func (s Self) self() any { return s.value }

// Wraps reports whether v embeds one of our stores, and is not that store itself.
func Wraps(v any) bool {
	inner, ok := v.(interface{ self() any })
	return ok && inner.self() != v
}
