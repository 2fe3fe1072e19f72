package cli

import (
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// Fields describe one thing for a person, as labels with their texts. Unlike those of a [Table], the texts
// need not be escaped.
type Fields []field

type field struct {
	label, text string
	isVerbatim  bool
}

// Add adds a text that is wrapped at spaces, unless it is empty.
func (f *Fields) Add(label, text string) {
	if text != "" {
		*f = append(*f, field{label: label, text: text})
	}
}

// AddVerbatim is Add for a name or an expression, whose spaces matter.
func (f *Fields) AddVerbatim(label, text string) {
	if text != "" {
		*f = append(*f, field{label: label, text: text, isVerbatim: true})
	}
}

// PrintFields prints fields with their texts in one column. Each line of a text is indented, so that it
// cannot imitate a label.
func (env *Env) PrintFields(indent string, fields Fields) {
	width, size := 0, env.ScreenSize()
	for _, f := range fields {
		width = max(width, len(f.label))
	}
	hanging := indent + strings.Repeat(" ", width+len(":")+columnGap)

	for _, f := range fields {
		head := indent + f.label + ":"
		head += hanging[len(head):]
		for line := range strings.Lines(f.text) {
			line = domain.Escape(strings.ReplaceAll(strings.TrimRight(line, "\r\n"), "\t", "    "))
			if f.isVerbatim {
				env.Print("%s%s\n", head, line)
			} else {
				env.Print("%s", size.WrapAfter(head, hanging, line))
			}
			head = hanging
		}
	}
}

// PrintParagraph prints a text that is escaped, and wrapped if standard output is a terminal.
func (env *Env) PrintParagraph(indent, text string) {
	env.Print("%s", env.ScreenSize().Wrap(indent, domain.Escape(text)))
}

// PrintCommand prints a tundish command on its own line. It is never wrapped, so that it can be pasted.
func (env *Env) PrintCommand(indent string, words ...string) {
	env.Print("%s%s\n", indent, env.escapeText(env.CommandLine(words...)))
}

// LocalTime returns a Unix time as the user's clock shows it, with its distance from now.
func (env *Env) LocalTime(at int64) string {
	now := env.Clock.Now().Local()
	return humanize.Clock(at, now) + " (" + humanize.Distance(at, now.Unix()) + ")"
}

// maxExcerptBytes is more than any terminal's line can show.
const maxExcerptBytes = 1000

// Excerpt returns the beginning of a text as one escaped line, for a table's column of prose.
func Excerpt(text string) string {
	return domain.Escape(strings.NewReplacer("\n", " ", "\t", " ").Replace(domain.Truncate(text, maxExcerptBytes)))
}

// PayloadExcerpt is Excerpt for a payload. A string appears as its text (ASK-3.3).
func PayloadExcerpt(payload []byte) string {
	return Excerpt(humanize.PayloadText(payload, maxExcerptBytes))
}
