package cli

import (
	"regexp"
	"slices"
	"strings"
)

// PrintProse prints a help or a guide. On a terminal, it is wrapped to the terminal's width (VIEW-5.4).
func (env *Env) PrintProse(text string) { env.Print("%s", env.ScreenSize().Reflow(text)) }

// Reflow wraps those paragraphs, list items, rows of two columns and Markdown tables of a text that are too
// wide. It leaves code and other indented lines as they are, so that they can be pasted.
func (size Size) Reflow(text string) string {
	if size.Columns == 0 {
		return text
	}
	r := reflow{size: size, bullet: regexp.MustCompile(`^ *([-*]|[0-9]+\.) `), firstColumn: regexp.MustCompile(`^ +\S.*?  +`)}
	var b strings.Builder
	for lines := slices.Collect(strings.Lines(text)); len(lines) > 0; {
		block := lines[:r.blockLength(lines)]
		lines = lines[len(block):]
		if slices.ContainsFunc(block, func(line string) bool { return cellsOf(strings.TrimSuffix(line, "\n")) > size.Columns }) {
			b.WriteString(r.wrap(block))
		} else {
			b.WriteString(strings.Join(block, ""))
		}
	}
	return b.String()
}

// reflow has what one call of Reflow needs.
type reflow struct {
	size        Size
	bullet      *regexp.Regexp // the start of a list item
	firstColumn *regexp.Regexp // an indented name with the gap before its description
}

func isFence(line string) bool { return strings.HasPrefix(strings.TrimSpace(line), "```") }

// blockLength returns how many of the lines belong together with the first.
func (r reflow) blockLength(lines []string) int {
	first, rest := lines[0], lines[1:]
	isItem := r.bullet.MatchString(first)
	var endsBefore func(line string) bool
	switch {
	case isFence(first):
		return min(len(lines), 2+countUntil(rest, isFence))
	case first[0] == '|':
		endsBefore = func(line string) bool { return line[0] != '|' }
	case !isItem && strings.ContainsAny(first[:1], " \n#"):
		return 1
	default:
		endsBefore = func(line string) bool {
			return strings.ContainsAny(line[:1], "\n|") || isFence(line) || r.bullet.MatchString(line) || line[0] == ' ' && !isItem
		}
	}
	return 1 + countUntil(rest, endsBefore)
}

func countUntil(lines []string, isEnd func(string) bool) int {
	if at := slices.IndexFunc(lines, isEnd); at >= 0 {
		return at
	}
	return len(lines)
}

func (r reflow) wrap(block []string) string {
	text := strings.Join(block, "")
	head := r.bullet.FindString(text)
	switch {
	case isFence(block[0]), strings.HasPrefix(strings.TrimSpace(text), "tundish ") && text[0] == ' ':
		return text
	case text[0] == '|':
		return r.tableAsList(block)
	case head == "" && text[0] == ' ':
		if head = r.firstColumn.FindString(text); head == "" {
			return text
		}
	}
	if hasNoRoom := len(head) > r.size.Columns*2/3; hasNoRoom {
		return strings.TrimRight(head, " ") + "\n" + r.size.Wrap("        ", text[len(head):])
	}
	return r.size.WrapAfter(head, strings.Repeat(" ", cellsOf(head)), text[len(head):])
}

// tableAsList returns a Markdown table with an item for each row. The other cells stand below the first,
// after their headings.
func (r reflow) tableAsList(rows []string) string {
	cells := func(row string) []string {
		all := strings.Split(strings.ReplaceAll(strings.Trim(row, "| \n"), `\|`, "\x00"), "|")
		for i := range all {
			all[i] = strings.ReplaceAll(strings.TrimSpace(all[i]), "\x00", "|")
		}
		return all
	}
	headings := cells(rows[0])
	if strings.HasPrefix(rows[0], "| |") { // the first column has no heading
		headings = append([]string{""}, headings...)
	}
	var b strings.Builder
	for _, row := range rows[min(2, len(rows)):] {
		for i, cell := range cells(row) {
			labelled := cell
			if i < len(headings) && headings[i] != "" {
				labelled = headings[i] + ": " + cell
			}
			if i == 0 {
				b.WriteString(r.size.WrapAfter("- ", "  ", labelled))
			} else if cell != "" {
				b.WriteString(r.size.WrapAfter("  ", "    ", labelled))
			}
		}
	}
	return b.String()
}
