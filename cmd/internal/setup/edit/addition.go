package edit

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// Addition is a list element or a whole table to be added at a key of a JSON or TOML text. Adding
// it records in the Addition what was at the key before. It can therefore be removed without a
// trace, even after other edits of the text.
type Addition struct {
	Key     []string       `json:"key,omitempty"`
	Element string         `json:"element,omitempty"`
	Table   map[string]any `json:"table,omitempty"`  // of strings, lists of strings and such tables
	Single  bool           `json:"single,omitempty"` // Element is the key's whole value, not one of a list; only for TOML

	// AddJSON and AddTOML set these.

	ExistingDepth int    `json:"had,omitempty"`   // how many names of Key existed before
	Space         string `json:"space,omitempty"` // the space inside the last existing container, if that was empty
}

// Value returns the element or the table as JSON.
func (a *Addition) Value() string {
	if a.Table != nil {
		return domain.JSON(a.Table)
	}
	return domain.JSON(a.Element)
}

func (a *Addition) indexIn(list *Value) int {
	return slices.IndexFunc(Items(list), func(it Item) bool { return Scalar(it.Value) == a.Element })
}

// AddJSON returns a text with the addition. It changes nothing if the text already has the element, or any
// table at the key.
func (a *Addition) AddJSON(text []byte) ([]byte, error) {
	d, err := ParseJSON(text)
	if err != nil {
		return nil, err
	}

	d.EnsureRoot()
	at := d.Root
	for a.ExistingDepth = 0; a.ExistingDepth < len(a.Key) && Member(at, a.Key[a.ExistingDepth]) != nil; a.ExistingDepth++ {
		at = Member(at, a.Key[a.ExistingDepth])
	}

	missing := a.Key[a.ExistingDepth:]
	needsObject := len(missing) > 0
	needsArray := len(missing) == 0 && a.Table == nil
	switch {
	case needsObject && !IsObject(at), needsArray && !IsArray(at):
		return nil, d.ErrorAt(at, "this value has the wrong type for "+strings.Join(a.Key, "."))
	case len(missing) == 0 && (a.Table != nil || a.indexIn(at) >= 0):
		return text, nil
	case len(Items(at)) == 0:
		a.Space = string(*TrailingSpace(at))
	}

	name, value := "", a.Value()
	if len(missing) > 0 {
		if name = missing[0]; a.Table == nil {
			value = "[" + value + "]"
		}
		for _, inner := range slices.Backward(missing[1:]) {
			value = "{" + domain.JSON(inner) + ":" + value + "}"
		}
	}

	d.Insert(at, name, value)
	return d.Text(), nil
}

// RemoveJSON is the reverse of AddJSON. It keeps a table that somebody has changed since.
func (a *Addition) RemoveJSON(text []byte) ([]byte, error) {
	d, err := ParseJSON(text)
	if err != nil {
		return nil, err
	}

	at := At(d.Root, a.Key...)
	var table map[string]any
	whole := a.Table != nil && json.Unmarshal([]byte(Raw(at)), &table) == nil && domain.JSON(table) == a.Value()
	if i := a.indexIn(at); a.Table == nil && i >= 0 {
		d.Remove(at, i)
	}

	for n := len(a.Key) - 1; n >= a.ExistingDepth && (whole || d.RestoreAndCheckRemovable(at, nil)); n-- {
		at, whole = At(d.Root, a.Key[:n]...), false
		d.Remove(at, Index(at, a.Key[n]))
	}

	if inner := TrailingSpace(at); inner != nil && len(Items(at)) == 0 && slices.Equal(strings.Fields(string(*inner)), strings.Fields(a.Space)) {
		*inner = []byte(a.Space)
	}
	return d.Text(), nil
}
