package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// Size is the size of a terminal in characters. Each is 0 if it is unknown, which means no limit.
type Size struct{ Columns, Rows int }

// Section is a part of a report that must fit on one screen. All its texts are whole lines, escaped.
type Section struct {
	Head, Foot string
	Entries    []Entry
	IsUrgent   bool // it may keep twice as many rows as another section

	omitted int // how many entries Fit has left out
}

// Entry is a part of a section that is shown whole or not at all. Those with the highest Rank are left
// out first.
type Entry struct {
	Text    string
	Rank    int
	IsVital bool // the caller would rather shorten other entries than lose this one
}

// Fit joins the sections that have entries, with an empty line between them. If they would not leave a
// row for the shell's prompt, it leaves out entries of the tallest sections. A line in their place
// counts them, and ends with advice. dropped has those entries.
func (size Size) Fit(sections []Section, advice string) (text string, dropped []Entry) {
	sections = slices.DeleteFunc(slices.Clone(sections), func(s Section) bool { return len(s.Entries) == 0 })
	heights, total := make([]int, len(sections)), len(sections)-1
	for i, s := range sections {
		sections[i].Entries = slices.Clone(s.Entries)
		heights[i] = size.rowsOf(s.text(advice))
		total += heights[i]
	}
	for size.Rows > 0 && total >= size.Rows {
		i := tallestReducible(sections, heights)
		if i < 0 {
			break
		}
		entry := sections[i].dropEntry()
		dropped = append(dropped, entry)
		saved := size.rowsOf(entry.Text)
		if sections[i].omitted == 1 {
			saved -= size.rowsOf(omissionLine(len(sections[i].Entries), advice))
		}
		heights[i], total = heights[i]-saved, total-saved
	}

	parts := make([]string, len(sections))
	for i, s := range sections {
		parts[i] = s.text(advice)
	}
	return strings.Join(parts, "\n"), dropped
}

// tallestReducible returns the index of the section that must give up an entry next, or -1 if each has
// only one left.
func tallestReducible(sections []Section, heights []int) int {
	tallest, most := -1, 0
	for i, s := range sections {
		weight := 2 * heights[i]
		if s.IsUrgent {
			weight = heights[i]
		}
		if len(s.Entries) > 1 && weight >= most {
			tallest, most = i, weight
		}
	}
	return tallest
}

// dropEntry removes the last of the entries with the highest rank.
func (s *Section) dropEntry() Entry {
	last := 0
	for i, entry := range s.Entries {
		if entry.Rank >= s.Entries[last].Rank {
			last = i
		}
	}
	dropped := s.Entries[last]
	s.Entries = slices.Delete(s.Entries, last, last+1)
	s.omitted++
	return dropped
}

func (s *Section) text(advice string) string {
	var b strings.Builder
	b.WriteString(s.Head)
	for _, entry := range s.Entries {
		b.WriteString(entry.Text)
	}
	if s.omitted > 0 {
		b.WriteString(omissionLine(s.omitted, advice))
	}
	return b.String() + s.Foot
}

func omissionLine(count int, advice string) string {
	return fmt.Sprintf("… %d more %s\n", count, advice)
}

// rowsOf returns how many rows some lines take, if the terminal breaks the long ones.
func (size Size) rowsOf(text string) (rows int) {
	for line := range strings.Lines(text) {
		line = strings.TrimSuffix(strings.TrimPrefix(strings.TrimSuffix(line, "\n"), boldOn), boldOff)
		if rows++; size.Columns > 0 {
			rows += max(0, cellsOf(line)-1) / size.Columns
		}
	}
	return rows
}

// Wrap returns a text as lines that begin with indent. It breaks them at spaces.
func (size Size) Wrap(indent, text string) string { return size.WrapAfter(indent, indent, text) }

// WrapAfter is like Wrap, but the first line begins with head.
func (size Size) WrapAfter(head, indent, text string) string {
	return size.fill(head, indent, strings.Fields(text), cellsOf)
}

// fill puts as many words on each line as fit. cells measures a text.
func (size Size) fill(head, indent string, words []string, cells func(string) int) string {
	var b strings.Builder
	line := head
	for _, word := range words {
		switch {
		case line == head:
			line += word
		case size.Columns > 0 && cells(line)+1+cells(word) > size.Columns:
			b.WriteString(line + "\n")
			line = indent + word
		default:
			line += " " + word
		}
	}
	return b.String() + line + "\n"
}

// TableSection returns a table with headings and without notes as a section. Each row is an entry of one
// line, so no column moves below its row.
func (env *Env) TableSection(t Table) (section Section) {
	if len(t.Rows) == 0 {
		return section
	}
	widths := t.narrowed(t.widths(), env.tableSize().Columns, minOneLineWidth)
	section.Head = env.Bold(formatRow(t.Head, widths)) + "\n"
	for _, row := range t.Rows {
		section.Entries = append(section.Entries, Entry{Text: formatRow(row, widths) + "\n"})
	}
	return section
}

// LineEnding returns one escaped line with a prefix and as much of the end of a text as fits.
func (size Size) LineEnding(prefix, text string) string {
	columns := cmp.Or(size.Columns, 80)
	text = humanize.OneLine(text, len(text))
	for kept := min(len(text), utf8.UTFMax*columns); ; kept-- {
		if line := prefix + domain.Escape(humanize.Ending(text, kept)); kept == 0 || cellsOf(line) <= columns {
			return line + "\n"
		}
	}
}
