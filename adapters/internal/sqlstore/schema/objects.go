package schema

import (
	"regexp"
	"slices"
	"strings"
)

// Object is a table, an index or a trigger, as sqlite_schema describes it.
type Object struct {
	Kind  string // "table", "index" or "trigger"
	Name  string
	Table string // the table that it belongs to; for a table, its own name
}

// Objects returns the objects that the part has in version, in the order of their creation.
func (p Part) Objects(version int64) (objects []Object) {
	statement := regexp.MustCompile(`(?m)^(CREATE|DROP) (?:UNIQUE )?(TABLE|INDEX|TRIGGER) (\w+)(?:[A-Z\s]*\sON (\w+))?`)
	for _, words := range statement.FindAllStringSubmatch(p.Creation(version), -1) {
		verb, object := words[1], Object{Kind: strings.ToLower(words[2]), Name: words[3], Table: words[4]}
		if object.Kind == "table" {
			object.Table = object.Name
		}

		if verb == "CREATE" {
			objects = append(objects, object)
			continue
		}
		objects = slices.DeleteFunc(objects, func(o Object) bool { return o.Name == object.Name || o.Table == object.Name })
	}
	return objects
}
