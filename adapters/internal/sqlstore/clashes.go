package sqlstore

import (
	"cmp"
	"fmt"
	"regexp"

	"github.com/tundish-go/tundish/domain"
)

// Other programs may add objects to the file, under names that tundish needs only later (STO-3.3).
const clashRemedy = "rename the other object, or move the inbox to a file of its own"

// explainClash gives a remedy to the error of a migration that has met such an object. SQLite has no code for that.
// The code Foreign would tell a restore that the file is not one of our databases.
func explainClash(err error) error {
	const kind = `(table|view|index|trigger)`
	words := regexp.MustCompile(kind + ` (\w+) already exists|there is already an? ` + kind + ` named (\w+)`).FindStringSubmatch(err.Error())
	if words == nil {
		return err
	}
	return &domain.Error{Code: domain.Unsupported, Text: describeClash(cmp.Or(words[1], words[3]), cmp.Or(words[2], words[4])), Remedy: clashRemedy}
}

func describeClash(kind, name string) string {
	return fmt.Sprintf("tundish has not created the %s %s, and needs that name", kind, name)
}

// AddIndex implements [sqltx.Tx]. A store looks each name up once, and warns if another program has taken it.
func (t *tx) AddIndex(name, table, definition string) error {
	isTaken, isKnown := t.store.takenNames.Load(name)
	if !isKnown {
		var kind string
		found, err := t.Get(&kind, "SELECT type FROM sqlite_schema WHERE lower(name) = ? AND type <> 'trigger' AND tbl_name <> ?", name, table)
		if err != nil {
			return err
		}
		if found {
			t.store.opts.warn(warning{Text: describeClash(kind, name) + "; it works without its own index, which can be slower", Remedy: clashRemedy})
		}
		isTaken = found
		t.store.takenNames.Store(name, found)
	}

	if isTaken == true {
		return nil
	}
	_, err := t.Exec("CREATE INDEX IF NOT EXISTS " + name + " ON " + table + " " + definition)
	return err
}
