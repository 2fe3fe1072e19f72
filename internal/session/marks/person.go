package marks

import (
	"os"
	"strings"

	"github.com/tundish-go/tundish/domain/inbox"
)

const pageEnding = ".page"

// Attend records that a person reads mail on a page, until release is called or the process
// ends. If that fails, nothing is recorded, and agents know the person by name only.
func (m Marks) Attend(person string) (release func()) {
	return hold(m.folder, person+pageEnding)
}

// People returns who reads mail on a page now, by name.
func (m Marks) People() (people []string) {
	entries, _ := os.ReadDir(m.folder) // without it nobody does
	for _, entry := range entries {
		person, ok := strings.CutSuffix(entry.Name(), pageEnding)
		if !ok || inbox.CheckSubscriber(person) != nil {
			continue
		}
		if locked, _ := held(m.folder, entry.Name()); locked {
			people = append(people, person)
		}
	}
	return people
}
