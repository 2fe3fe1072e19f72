package edit

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/tailscale/hujson"

	"github.com/tundish-go/tundish/domain"
)

// SetString replaces a value with a string.
func (d *JSON) SetString(v *Value, text string) {
	v.Value = hujson.Literal(domain.JSON(text))
	d.Root.UpdateOffsets()
}

// SetNumber replaces a value with a number.
func (d *JSON) SetNumber(v *Value, n int) {
	v.Value = hujson.Int(int64(n))
	d.Root.UpdateOffsets()
}

// indentAt returns the indentation of the line that contains an offset. alone is true if only that
// indentation precedes the offset, and the line is not the first.
func indentAt(text []byte, at int) (space string, alone bool) {
	line := text[bytes.LastIndexByte(text[:at], '\n')+1 : at]
	rest := bytes.TrimLeft(line, " \t")
	return string(line[:len(line)-len(rest)]), len(rest) == 0 && len(line) < at
}

// indentUnit returns one level of the text's indentation, taken from the first member that has its own
// line.
func (d *JSON) indentUnit(text []byte) string {
	for _, it := range Items(d.Root) {
		if space, alone := indentAt(text, it.first.StartOffset); alone && space != "" {
			return space
		}
	}
	return "  "
}

// isOneLine reports whether a container is written without line breaks. An empty container is taken
// to have the same style as the root.
func (d *JSON) isOneLine(c *Value) bool {
	if items := Items(c); len(items) > 0 {
		return !bytes.Contains(items[0].first.BeforeExtra, []byte{'\n'})
	}
	return c != d.Root && d.isOneLine(d.Root)
}

// Insert appends a member to an object, or an element to an array, for which name is ignored. value must be
// valid JSON. It is reformatted in the style of the text.
func (d *JSON) Insert(c *Value, name, value string) {
	text, items, gap := d.pack(), Items(c), hujson.Extra(" ")
	var before hujson.Extra
	if d.isOneLine(c) {
		if !bytes.Contains(text, []byte(", ")) && !bytes.Contains(text, []byte(": ")) {
			gap = nil
		}
		if len(items) > 0 {
			before = gap
		}
	} else {
		before, value = d.ownLine(text, c, items, value)
	}

	fresh, err := hujson.Parse([]byte(value))
	if err != nil {
		panic(err) // callers pass only valid JSON
	}
	if len(items) > 0 && items[len(items)-1].Value.AfterExtra != nil {
		fresh.AfterExtra = hujson.Extra{} // the last item has a trailing comma, so add one here too
	}

	switch is := c.Value.(type) {
	case *hujson.Object:
		fresh.BeforeExtra = gap
		is.Members = append(is.Members, hujson.ObjectMember{Name: Value{BeforeExtra: before, Value: hujson.Literal(domain.JSON(name))}, Value: fresh})
	case *hujson.Array:
		fresh.BeforeExtra = before
		is.Elements = append(is.Elements, fresh)
	}
	d.Root.UpdateOffsets()
}

// ownLine formats a new item for a container that has one item on each line. It returns the space that goes
// before the item, and the indented value.
func (d *JSON) ownLine(text []byte, c *Value, items []Item, value string) (before hujson.Extra, styled string) {
	nl, step, after := Newline(text), d.indentUnit(text), TrailingSpace(c)
	inner, _ := indentAt(text, c.StartOffset)
	if len(items) == 0 {
		if len(bytes.Trim(*after, " \t")) == 0 {
			*after = nil
		}
		if !bytes.Contains(*after, []byte{'\n'}) {
			*after = append(hujson.Extra(nl+inner), *after...)
		}
		inner += step
	} else {
		var alone bool
		if inner, alone = indentAt(text, items[len(items)-1].first.StartOffset); !alone {
			inner, _ = indentAt(text, items[0].first.StartOffset)
		}
		// Comments on the line of the last item stay there.
		line := len(regexp.MustCompile(`^([ \t]*/\*[^\n]*?\*/)*([ \t]*//[^\r\n]*)?`).Find(*after))
		before, *after = bytes.Clone((*after)[:line]), (*after)[line:]
	}

	var out bytes.Buffer
	if err := json.Indent(&out, []byte(value), inner, step); err != nil {
		panic(err) // callers pass only valid JSON
	}
	return append(before, nl+inner...), strings.ReplaceAll(out.String(), "\n", nl)
}

// Remove removes an item, together with the space that Insert puts around one. It keeps comments.
func (d *JSON) Remove(c *Value, i int) {
	items, after := Items(c), TrailingSpace(c)
	it, follow := items[i], after
	before := it.first.BeforeExtra
	kept := bytes.TrimRight(before, " \t\r\n")
	ownLine := bytes.Contains(before[len(kept):], []byte{'\n'})

	switch last := len(items) - 1; {
	case i < last:
		if follow = &items[i+1].first.BeforeExtra; !ownLine {
			kept, *follow = before, bytes.TrimLeft(*follow, " \t")
		}
	case i > 0 && it.Value.AfterExtra == nil: // the comma in front of it goes too
		kept = append(bytes.Clone(items[i-1].Value.AfterExtra), kept...)
		items[i-1].Value.AfterExtra = nil
	case i > 0:
		items[i-1].Value.AfterExtra = append(hujson.Extra{}, items[i-1].Value.AfterExtra...)
	case it.Value.AfterExtra == nil && len(kept) == 0 && len(bytes.TrimSpace(*after)) == 0:
		*after = nil
	}
	*follow = slices.Concat(kept, it.Value.AfterExtra, *follow)

	switch is := c.Value.(type) {
	case *hujson.Object:
		is.Members = slices.Delete(is.Members, i, i+1)
	case *hujson.Array:
		is.Elements = slices.Delete(is.Elements, i, i+1)
	}
	d.Root.UpdateOffsets()
}

// EnsureRoot adds an empty object to a text that has no value.
func (d *JSON) EnsureRoot() {
	if d.Root != nil {
		return
	}
	text, nl := bytes.TrimSuffix(d.blank, []byte{'\n'}), Newline(d.blank)
	if len(text) > 0 && !bytes.HasSuffix(text, []byte{'\n'}) {
		text = append(bytes.Clone(text), nl...)
	}
	d.Root = &Value{BeforeExtra: text, Value: &hujson.Object{}, AfterExtra: hujson.Extra(nl + "\n")}
	d.Root.UpdateOffsets()
}

// WithoutAddedRoot undoes EnsureRoot: it returns the text without the empty root object. base is
// the text from before EnsureRoot added that object.
func (d *JSON) WithoutAddedRoot(base []byte) []byte {
	base = bytes.TrimPrefix(base, []byte(byteOrderMark))
	between, is := bytes.CutPrefix(d.Root.BeforeExtra, base)
	if !is {
		return d.Text()
	}
	nl := []byte(Newline(d.pack()))
	text := append([]byte(d.mark), base...)
	text = append(text, bytes.TrimPrefix(between, nl)...)
	return append(text, bytes.TrimPrefix(bytes.TrimSuffix(d.Root.AfterExtra, []byte{'\n'}), nl)...)
}

// RestoreAndCheckRemovable reports whether the container c can be removed: it is empty, has no
// comment, and did not exist in the original text. was is the same container in the original text,
// or nil. If both are empty, it also restores the original white space between the brackets of c.
func (d *JSON) RestoreAndCheckRemovable(c, was *Value) bool {
	inner, before := TrailingSpace(c), TrailingSpace(was)
	if inner == nil || len(Items(c))+len(Items(was)) > 0 {
		return false
	}
	if before == nil {
		before = &hujson.Extra{}
	}
	if !slices.EqualFunc(bytes.Fields(*inner), bytes.Fields(*before), bytes.Equal) {
		return false
	}
	*inner = *before
	d.Root.UpdateOffsets()
	return was == nil
}
