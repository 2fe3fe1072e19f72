package recipes

import (
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// Get returns the named recipe. If there is none, the error lists the names of all recipes.
func Get(name string) (Recipe, error) {
	r, ok := Find(name)
	if ok {
		return r, nil
	}
	var names []string
	for _, r := range All() {
		names = append(names, r.Name)
	}
	return r, &domain.Error{
		Code: domain.Invalid, Text: fmt.Sprintf("there is no recipe %q", domain.Shorten(name)), Remedy: "use one of " + strings.Join(names, ", "),
	}
}
