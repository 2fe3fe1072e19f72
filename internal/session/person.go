package session

import (
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

const pageEnding = ".page"

// Attend records that a person reads mail on a page, until release is called or the process
// ends. If that fails, nothing is recorded, and agents know the person by name only.
func (r *Registry) Attend(person string) (release func()) {
	return hold(Folder(r.local), person+pageEnding)
}

// People returns who reads mail on a page now, by name.
func People(folder string) (people []string) {
	entries, _ := os.ReadDir(folder) // without it nobody does
	for _, entry := range entries {
		person, ok := strings.CutSuffix(entry.Name(), pageEnding)
		if !ok || inbox.CheckSubscriber(person) != nil {
			continue
		}
		if locked, _ := held(folder, entry.Name()); locked {
			people = append(people, person)
		}
	}
	return people
}

// Version changes when a session opens, closes, or changes its state or branch. None of that
// need change the database, and a page shows it all the same.
func (r *Registry) Version(now time.Time) string { return fmt.Sprint(r.sessions(now, nil)) }
