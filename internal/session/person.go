package session

import (
	"os"
	"path/filepath"
	"strings"
)

const pageEnding = ".page"

// Attend records that a person reads mail on a page, until release is called or the process
// ends. If that fails, nothing is recorded, and agents know the person by name only.
func Attend(folder, person string) (release func()) { return hold(folder, person+pageEnding) }

// People returns who reads mail on a page now, by name.
func People(folder string) (people []string) {
	entries, _ := os.ReadDir(folder) // without it nobody does
	for _, entry := range entries {
		if person, ok := strings.CutSuffix(entry.Name(), pageEnding); ok && attended(filepath.Join(folder, entry.Name())) {
			people = append(people, person)
		}
	}
	return people
}

func attended(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	return shared(file)
}
