package tasks

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// This file recognizes single lines of Markdown. It is more lenient than CommonMark, because many checklists are
// never rendered, and their authors go by what they see in an editor.

const tabWidth = 4

// cutIndent returns the width of a line's indentation in columns, and the rest without white space around it.
func cutIndent(line string) (width int, text string) {
	for _, r := range line {
		if !unicode.IsSpace(r) {
			break
		}
		if r == '\t' {
			width += tabWidth - width%tabWidth
		} else {
			width++
		}
	}
	return width, strings.TrimSpace(line)
}

// cutBullet returns the content of a list item, which begins with a marker such as "-" or "12.".
func cutBullet(text string) (content string, isItem bool) {
	afterDigits, markers := strings.TrimLeft(text, "0123456789"), "-*+•"
	if afterDigits != text {
		markers = ".)"
	}
	marker, size := utf8.DecodeRuneInString(afterDigits)
	content = afterDigits[size:]
	if !strings.ContainsRune(markers, marker) || !beginsWithSpace(content) && !strings.HasPrefix(content, "[") {
		return text, false
	}
	return strings.TrimSpace(content), true
}

// fromLastMarker returns a line such as "> 1. - text" from its innermost list item on, and without signs of quotation.
func fromLastMarker(text string) string {
	for {
		text = strings.TrimLeft(text, "> \t")
		content, isItem := cutBullet(text)
		_, hasInnerItem := cutBullet(content)
		if !isItem || !hasInnerItem && !strings.HasPrefix(content, ">") {
			return text
		}
		text = content
	}
}

// beginsWithSpace is also true at the end of a line.
func beginsWithSpace(text string) bool {
	first, _ := utf8.DecodeRuneInString(text)
	return text == "" || unicode.IsSpace(first)
}

// cutCheckbox splits a list item's content into its checkbox and its title.
func cutCheckbox(content string) (_ Mark, title string, hasCheckbox bool) {
	afterBracket, opens := strings.CutPrefix(content, "[")
	inside, rest, closes := strings.Cut(afterBracket, "]")
	inside, title = strings.TrimSpace(inside), strings.TrimSpace(rest)
	isLink := inside != "" && (strings.HasPrefix(rest, "(") || strings.HasPrefix(rest, "["))
	isOptional := strings.HasPrefix(rest, "* ") || strings.HasPrefix(rest, `\* `)
	switch {
	case !opens, !closes, isLink, utf8.RuneCountInString(strings.TrimSuffix(inside, "\uFE0F")) > 1:
		return Open, content, false
	case strings.EqualFold(inside, "x"):
		return Ticked, title, true
	case inside != "", isOptional:
		return Unknown, title, true
	}
	return Open, title, true
}

// cutHeading returns the level of a heading such as "## Cart", or 0.
func cutHeading(text string) (level int, title string) {
	title = strings.TrimLeft(text, "#")
	if level = len(text) - len(title); level > 6 || !beginsWithSpace(title) {
		return 0, ""
	}
	return level, strings.TrimSpace(title)
}

// underlineLevel returns the level of the heading that a line of "=" or "-" makes of the line above it, or 0.
func underlineLevel(text string) int {
	switch {
	case len(text) < 2:
	case strings.Trim(text, "=") == "":
		return 1
	case strings.Trim(text, "-") == "":
		return 2
	}
	return 0
}

// openingFence returns the backticks or tildes with which a line begins a code block, or "".
func openingFence(text string) string {
	if !strings.HasPrefix(text, "```") && !strings.HasPrefix(text, "~~~") {
		return ""
	}
	info := strings.TrimLeft(text, text[:1])
	if isCodeSpan := strings.Contains(info, "`"); isCodeSpan {
		return ""
	}
	return strings.TrimSuffix(text, info)
}

func closesFence(text, fence string) bool {
	return strings.HasPrefix(text, fence) && strings.Trim(text, fence[:1]) == ""
}

// opensComment reports whether a line begins an HTML comment that goes on in the next line.
func opensComment(text string) bool {
	start := strings.LastIndex(text, "<!--")
	if start < 0 {
		return false
	}
	isInCodeSpan := strings.Count(text[:start], "`")%2 == 1
	return !isInCodeSpan && !strings.Contains(text[start:], "-->")
}
