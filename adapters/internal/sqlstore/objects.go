package sqlstore

import (
	"slices"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/schema"
)

// storedObject is a row of sqlite_schema.
type storedObject struct {
	schema.Object
	SQL string
}

// storedObjects returns all objects in the database, except those that SQLite has created itself.
func (t *tx) storedObjects() (objects []storedObject, err error) {
	err = t.Select(&objects, `SELECT type AS kind, name, tbl_name AS "table", sql FROM sqlite_schema WHERE sql IS NOT NULL`)
	return objects, err
}

// missingObjects returns the objects that the database should have, but lacks. A part may have lost the table that
// marks it, so any of its indexes also shows that it should be there.
func (t *tx) missingObjects() (missing []schema.Object, err error) {
	stored, err := t.storedObjects()
	if err != nil {
		return nil, err
	}
	exists := func(object schema.Object) bool { return hasObject(stored, object) }
	isExistingIndex := func(object schema.Object) bool { return object.Kind == "index" && exists(object) }

	for _, part := range schema.Parts() {
		expected := part.Objects(t.version)
		if t.Has(part) || slices.ContainsFunc(expected, isExistingIndex) {
			missing = append(missing, slices.DeleteFunc(expected, exists)...)
		}
	}
	return missing, t.err
}

func hasObject(stored []storedObject, object schema.Object) bool {
	return slices.ContainsFunc(stored, func(o storedObject) bool { return o.Object == object })
}

// addedObjects returns the indexes and triggers that are in none of the schema's files: those of other programs,
// and those of AddIndex. A migration that rebuilds a table drops them with it.
func (t *tx) addedObjects() ([]storedObject, error) {
	var own []schema.Object
	for _, part := range t.parts() {
		own = append(own, part.Objects(t.version)...)
	}
	objects, err := t.storedObjects()
	return slices.DeleteFunc(objects, func(o storedObject) bool {
		belongsToTable := o.Kind == "index" || o.Kind == "trigger"
		return !belongsToTable || slices.Contains(own, o.Object)
	}), err
}

// recreateDropped creates those of the objects that no longer exist.
func (t *tx) recreateDropped(objects []storedObject) error {
	remaining, err := t.storedObjects()
	if err != nil {
		return err
	}
	for _, object := range objects {
		if hasObject(remaining, object.Object) {
			continue
		}
		if err := t.runScript(object.SQL); err != nil {
			return err
		}
	}
	return nil
}
