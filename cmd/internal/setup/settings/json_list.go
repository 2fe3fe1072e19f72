package settings

import (
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
	"github.com/tundish-go/tundish/domain"
)

// jsonListEntry is the editor of a JSON file in which a list must contain one value, such as a plugin's
// path.
type jsonListEntry struct{ member, value string }

func (l jsonListEntry) find(text []byte) ([]hook, error) {
	d, err := edit.ParseJSON(text)
	if err != nil {
		return nil, err
	}
	list := edit.Member(d.Root, l.member)
	switch {
	case d.Root != nil && !edit.IsObject(d.Root):
		return nil, d.ErrorAt(d.Root, "the file is not an object")
	case list != nil && !edit.IsArray(list):
		return nil, d.ErrorAt(list, l.member+" is not a list")
	}
	if i := l.index(list); i >= 0 {
		return []hook{{event: l.member, line: d.Line(edit.Items(list)[i].Value), entryIndex: i}}, nil
	}
	return nil, nil
}

func (l jsonListEntry) index(list *edit.Value) int {
	return slices.IndexFunc(edit.Items(list), func(it edit.Item) bool { return edit.Scalar(it.Value) == l.value })
}

func (l jsonListEntry) set(text []byte, _ Options) ([]byte, error) {
	found, err := l.find(text)
	if err != nil || len(found) > 0 {
		return text, err
	}
	d, err := edit.ParseJSON(text)
	if err != nil {
		return nil, err
	}
	d.EnsureRoot()
	if edit.Member(d.Root, l.member) == nil {
		d.Insert(d.Root, l.member, "["+domain.JSON(l.value)+"]")
	} else {
		d.Insert(edit.Member(d.Root, l.member), "", domain.JSON(l.value))
	}
	return d.Text(), nil
}

func (l jsonListEntry) unset(text, base []byte) ([]byte, error) {
	before, err := edit.ParseJSON(base)
	if err != nil {
		before = &edit.JSON{}
	}
	d, err := edit.ParseJSON(text)
	if err != nil {
		return nil, err
	}
	list := edit.Member(d.Root, l.member)
	if i := l.index(list); i >= 0 {
		d.Remove(list, i)
	}
	prune(d, d.Root, l.member, edit.Member(before.Root, l.member))
	return remainingText(d, before, base), nil
}

func (jsonListEntry) loses([]byte, []byte) bool { return false }
