package archtest

import (
	"regexp"
	"testing"
)

// A mistake in a context's key, or in the signature by which an offer is found, compiles and silently
// loses what it should have passed.
func TestTheLibraryLeavesBackDoorsToPackagePrivate(t *testing.T) {
	backDoor := regexp.MustCompile(`context\.WithValue\(|private\.(?:Of|Offer)\[(?:func|any)\b`)
	for _, s := range sources(t) {
		if found := backDoor.FindString(s.text); found != "" && below(s.path, []string{"app", "adapters"}) && !s.test() {
			t.Errorf("%s has %s; declare the value or the port in internal/private", s.path, found)
		}
	}
}
