package inbox

import (
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// MaxNameBytes is the maximum length of a subscription or subscriber name (OBJ-5).
const MaxNameBytes = 64

// CheckSubscription returns an error if name is not a valid subscription name (OBJ-5).
func CheckSubscription(name string) error { return checkName("subscription", name) }

// CheckSubscriber returns an error if name is not a valid subscriber name (OBJ-5).
func CheckSubscriber(name string) error { return checkName("subscriber", name) }

func checkName(what, name string) error {
	const remedy = "use 1 to 64 of A-Z a-z 0-9 . _ : -"
	switch {
	case name == "":
		return domain.Invalidf(remedy, "the %s name is empty", what)
	case len(name) > MaxNameBytes:
		return domain.Invalidf(remedy, "the %s name %q is %d bytes long", what, domain.Shorten(name), len(name))
	}
	for _, r := range name {
		if !isNameRune(r) {
			return domain.Invalidf(remedy, "the %s name %q contains %q", what, name, r)
		}
	}
	return nil
}

// FitName derives a valid subscriber or subscription name from text. It joins the runs of allowed characters with
// hyphens and truncates the result to at most size bytes. The name is empty if nothing remains.
func FitName(text string, size int) string {
	var parts []string
	for _, part := range strings.FieldsFunc(text, func(r rune) bool { return !isNameRune(r) }) {
		if part = strings.Trim(part, ":-"); part != "" {
			parts = append(parts, part)
		}
	}
	name := strings.Join(parts, "-")
	return name[:min(len(name), size)]
}

func isNameRune(r rune) bool {
	isUpper := r >= 'A' && r <= 'Z'
	isLower := r >= 'a' && r <= 'z'
	isDigit := r >= '0' && r <= '9'
	return isUpper || isLower || isDigit || strings.ContainsRune("._:-", r)
}

// CheckQueue returns an error if name is not a valid queue name (OBJ-5).
func CheckQueue(name string) error {
	if strings.Contains(name, "]") {
		return domain.Invalidf("leave it out, since tags end with it", "the queue name %q contains ]", domain.Shorten(name))
	}
	return domain.CheckLabel("queue name", name)
}

// CheckKey returns an error if key is not a valid item key (OBJ-5). A key may contain a closing bracket.
func CheckKey(key string) error { return domain.CheckLabel("key", key) }
