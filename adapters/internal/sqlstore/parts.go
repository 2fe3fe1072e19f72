package sqlstore

import (
	"database/sql"
	"slices"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/schema"
)

// partSet is a set of the schema's parts.
type partSet uint8

func (s partSet) has(part schema.Part) bool { return s&(1<<part) != 0 }

func (s partSet) with(part schema.Part) partSet { return s | 1<<part }

// partCache is what a connection knows about the optional parts of its database. A committed part is never
// removed, but another process may create a missing one at any time.
type partCache struct {
	present, missing partSet
	missingAt        int64 // SQLite's schema_version at which missing is valid, or 0 if that was not read
}

// Has implements [inbox.Tx]. If the transaction has failed, it returns true, so that the caller's next
// statement returns the error.
func (t *tx) Has(part schema.Part) bool {
	if t.conn == nil {
		return false
	}
	cache := &t.conn.parts
	if part == schema.Core || cache.present.has(part) {
		return true
	}

	if err := t.revalidateMissingParts(); err != nil {
		return true
	}
	if cache.missing.has(part) {
		return false
	}

	found, err := t.findMarker(part)
	switch {
	case err != nil:
		return true
	case found:
		cache.present = cache.present.with(part)
	default:
		cache.missing = cache.missing.with(part)
	}
	return found
}

// revalidateMissingParts forgets which parts were missing, if the schema may have changed since an earlier
// transaction found that out. A connection's first transaction, which is often its only one, needs no statement.
func (t *tx) revalidateMissingParts() error {
	cache := &t.conn.parts
	isValid := t.hasValidParts || cache.missing == 0
	t.hasValidParts = true
	if isValid {
		return t.err
	}

	var current int64
	if err := t.conn.readPragma(t.ctx, "PRAGMA schema_version", &current); err != nil {
		return t.fail(err)
	}
	if current != cache.missingAt {
		cache.missing, cache.missingAt = 0, current
	}
	return t.err
}

// findMarker reports whether the database has the column that marks a part. A query of sqlite_schema would cost
// much more, and PRAGMA index_list does not notice that another process has created the table since this connection
// parsed the schema.
func (t *tx) findMarker(part schema.Part) (found bool, err error) {
	table, marker := part.Marker()
	var column string
	var unused sql.RawBytes
	dest := []any{&unused, &column, &unused, &unused, &unused, &unused}
	err = t.Scan("PRAGMA main.table_info("+table+")", nil, dest, func() (more bool, _ error) {
		found = column == marker
		return !found, nil
	})
	return found, err
}

// Create implements [inbox.Tx]. The transaction holds the write lock, so no other process can create the part
// meanwhile. A rollback removes it again.
func (t *tx) Create(part schema.Part) error {
	if t.Has(part) {
		return t.err
	}
	if err := t.runScript(part.Creation(t.version)); err != nil {
		return err
	}
	t.conn.parts.present = t.conn.parts.present.with(part)
	return nil
}

// runScript runs SQL from package schema.
func (t *tx) runScript(script string) error {
	if err := t.checkUsable(); err != nil || script == "" {
		return err
	}
	if err := t.conn.exec(t.ctx, script); err != nil {
		return t.fail(explainClash(err))
	}
	return nil
}

// parts returns the parts that the database has, including the core.
func (t *tx) parts() []schema.Part {
	return slices.DeleteFunc(schema.Parts(), func(part schema.Part) bool { return !t.Has(part) })
}

// ownTables returns the names of the tables that the database should have, given its version and parts.
func (t *tx) ownTables() (names []string) {
	for _, part := range t.parts() {
		for _, object := range part.Objects(t.version) {
			if object.Kind == "table" {
				names = append(names, object.Name)
			}
		}
	}
	return names
}
