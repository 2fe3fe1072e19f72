// Package nullable deals with array arguments whose elements may be NULL. They travel as text, where a
// server with array_nulls = off takes NULL for a string (PG-9.7).
package nullable

import "slices"

// Allow makes the server read such elements correctly for the rest of a transaction. It must be a
// statement of its own, because a statement's arguments are parsed before it runs.
const Allow = "SET LOCAL array_nulls = on"

// HasNullElement reports whether an argument needs [Allow].
func HasNullElement(arg any) bool {
	switch array := arg.(type) {
	case []*string:
		return slices.Contains(array, nil)
	case []*int64:
		return slices.Contains(array, nil)
	}
	return false
}

// Array returns nil if all elements are nil, which spares most publishes the statement [Allow]. In SQL,
// each element of a NULL array is NULL too.
func Array[T any](elements []*T) []*T {
	if slices.ContainsFunc(elements, func(element *T) bool { return element != nil }) {
		return elements
	}
	return nil
}
