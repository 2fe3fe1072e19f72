package lockfiles

import (
	"os"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/home"
)

const pageSuffix = ".page"

// LockAsReader takes the lock which shows that a person has the web page open. It holds the lock
// until release is called or the process ends. If locking fails, agents cannot see that the page is
// open, and know the person only by name.
func (m LockFiles) LockAsReader(person string) (release func()) {
	return lock(m.folder, person+pageSuffix)
}

// People returns the names of the people who have the web page open.
func (m LockFiles) People() (people []string) {
	entries, _ := os.ReadDir(m.folder) // without the folder, nobody has the page open
	for _, entry := range entries {
		person, ok := strings.CutSuffix(entry.Name(), pageSuffix)
		if !ok || inbox.CheckSubscriber(person) != nil {
			continue
		}
		if locked, _ := isLocked(m.folder, entry.Name()); locked {
			people = append(people, person)
		}
	}
	return people
}

// Person returns the name under which the user gets mail. That is the name on an open web page, or
// else the login name, or "" if there is neither (SES-5).
func (m LockFiles) Person() string {
	login, people := inbox.FitName(home.Login(), inbox.MaxMailboxOwnerBytes), m.People()
	if len(people) == 0 || slices.Contains(people, login) {
		return login
	}
	return people[0]
}
