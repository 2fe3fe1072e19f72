package settings

import (
	"bytes"

	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
)

// jsonFlag is the editor of a JSON file in which one member must be true. The user may have set that member
// for other reasons.
type jsonFlag struct{ member string }

func (s jsonFlag) find(text []byte) ([]hook, error) {
	d, err := edit.ParseJSON(text)
	switch {
	case err != nil:
		return nil, err
	case d.Root != nil && !edit.IsObject(d.Root):
		return nil, d.ErrorAt(d.Root, "the file is not an object")
	case edit.Raw(edit.Member(d.Root, s.member)) != "true":
		return nil, nil
	}
	return []hook{{event: s.member, line: d.Line(edit.Member(d.Root, s.member))}}, nil
}

func (s jsonFlag) set(text []byte, _ Options) ([]byte, error) {
	found, err := s.find(text)
	if err != nil || len(found) > 0 {
		return text, err
	}
	d, err := edit.ParseJSON(text)
	if err != nil {
		return nil, err
	}
	d.EnsureRoot()
	if value := edit.Member(d.Root, s.member); value != nil {
		at := value.StartOffset
		return edit.Apply(text, edit.Cut{Start: at, End: at + len(edit.Raw(value)), Put: "true"}), nil
	}
	d.Insert(d.Root, s.member, "true")
	return d.Text(), nil
}

// unset takes back what set did. If the original text is unknown, it changes only a file that is exactly as
// set creates it.
func (s jsonFlag) unset(text, base []byte) ([]byte, error) {
	mine, err := s.set(nil, Options{})
	if err != nil || base == nil && bytes.Equal(text, mine) {
		return nil, err
	}

	before, err := edit.ParseJSON(base)
	if err != nil || base == nil || edit.Raw(edit.Member(before.Root, s.member)) == "true" {
		return text, err
	}

	d, err := edit.ParseJSON(text)
	if err != nil {
		return nil, err
	}

	for i, it := range edit.Items(d.Root) {
		if i != edit.Index(d.Root, s.member) {
			continue
		}
		if was := edit.Member(before.Root, s.member); was != nil {
			at := it.Value.StartOffset
			return edit.Apply(text, edit.Cut{Start: at, End: at + len("true"), Put: edit.Raw(was)}), nil
		}
		d.Remove(d.Root, i)
		break
	}
	return remainingText(d, before, base), nil
}

func (jsonFlag) loses([]byte, []byte) bool { return false }
