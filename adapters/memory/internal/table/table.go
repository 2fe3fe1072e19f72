// Package table provides the copy-on-write map from which the in-memory store builds its snapshots.
package table

import (
	"maps"
	"sort"
)

// Table is a map that several snapshots share until one of them changes it. The zero value is an
// empty table.
type Table[K comparable, V any] struct {
	Rows      map[K]V // read-only; use Put and Remove to change it
	exclusive bool    // no other Table shares Rows
}

// Share marks the rows as shared with another Table, so that they are copied before the next
// change.
func (t *Table[K, V]) Share() { t.exclusive = false }

// Get returns the row with the given key. ok is false if there is none.
func (t *Table[K, V]) Get(key K) (row V, ok bool) {
	row, ok = t.Rows[key]
	return row, ok
}

// Put stores a row, replacing any row with the same key.
func (t *Table[K, V]) Put(key K, row V) {
	t.copyIfShared()
	t.Rows[key] = row
}

// Remove deletes the rows for whose keys matches returns true, and returns their number.
func (t *Table[K, V]) Remove(matches func(K) bool) int64 {
	var keys []K
	for key := range t.Rows {
		if matches(key) {
			keys = append(keys, key)
		}
	}
	if len(keys) == 0 {
		return 0
	}
	t.copyIfShared()
	for _, key := range keys {
		delete(t.Rows, key)
	}
	return int64(len(keys))
}

func (t *Table[K, V]) copyIfShared() {
	if t.exclusive {
		return
	}
	t.Rows, t.exclusive = maps.Clone(t.Rows), true
	if t.Rows == nil {
		t.Rows = map[K]V{}
	}
}

// Pick returns the rows for which wanted returns true, sorted by compare.
func (t *Table[K, V]) Pick(wanted func(V) bool, compare func(a, b V) int) []V {
	var rows []V
	for _, row := range t.Rows {
		if wanted(row) {
			rows = append(rows, row)
		}
	}
	// Go would compile slices.SortFunc for each row type again in every package that uses the store.
	sort.Slice(rows, func(i, j int) bool { return compare(rows[i], rows[j]) < 0 })
	return rows
}
