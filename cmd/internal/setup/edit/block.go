package edit

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"regexp"
	"slices"
	"strings"
)

// The lines around our text in a Markdown file. The first has the text's checksum.
const (
	blockBegin = "<!-- tundish begin %08x: you can edit this; tundish init --remove takes it out -->\n"
	blockEnd   = "<!-- tundish end -->\n"
)

// Block is the text between the two markers of tundish in a user's Markdown file.
type Block struct {
	Found  bool
	Edited bool   // Body is not what was written
	Body   string // with \n at the end of each line

	start, end int
}

// FindBlock finds the block in a file. It returns a *PositionError if there are markers, but not exactly one
// pair.
func FindBlock(text []byte) (Block, error) {
	marks := regexp.MustCompile(`<!-- tundish (?:begin(.*?)|end *)-->[ \t]*\r?\n?`).FindAllSubmatchIndex(text, 3)
	for i, mark := range marks {
		begins := mark[2] >= 0
		inOrder := i == 0 && begins || i == 1 && !begins
		if !inOrder || len(marks) == 1 {
			line := 1 + bytes.Count(text[:mark[0]], []byte("\n"))
			return Block{}, &PositionError{Line: line, Text: `it needs one "tundish begin" and then one "tundish end", or neither`}
		}
	}
	if marks == nil {
		return Block{}, nil
	}
	body := strings.ReplaceAll(string(text[marks[0][1]:marks[1][0]]), "\r\n", "\n")
	sum := fmt.Sprintf(" %08x:", crc32.ChecksumIEEE([]byte(body)))
	return Block{Found: true, Edited: !bytes.HasPrefix(text[marks[0][2]:], []byte(sum)), Body: body, start: marks[0][0], end: marks[1][1]}, nil
}

// WholeBlock returns a Block that covers all of text. Use it for a file that belongs to tundish
// alone, if the user has deleted its markers.
func WholeBlock(text []byte) Block { return Block{Found: true, Edited: true, end: len(text)} }

// Set returns text with a new body in the block. If the block was not found, it appends one. text is nil if
// the file does not exist.
func (b Block) Set(text []byte, body string) []byte {
	block := fmt.Sprintf(blockBegin, crc32.ChecksumIEEE([]byte(body))) + body + blockEnd
	if !b.Found && text != nil {
		block, b.start, b.end = "\n"+block, len(text), len(text)
	}
	if bytes.Contains(text, []byte("\r\n")) {
		block = strings.ReplaceAll(block, "\n", "\r\n")
	}
	return slices.Concat(text[:b.start], []byte(block), text[b.end:])
}

// Remove returns text as it was before Set, or nil if the block was the whole text.
func (b Block) Remove(text []byte) []byte {
	before, after := text[:b.start], text[b.end:]
	if len(before)+len(after) == 0 {
		return nil
	}
	trimmed, crlf := bytes.CutSuffix(before, []byte("\r\n"))
	if !crlf {
		trimmed = bytes.TrimSuffix(before, []byte("\n"))
	}
	if len(after) == 0 || bytes.HasSuffix(trimmed, []byte("\n")) { // else two lines of the user's would join
		before = trimmed
	}
	return append(append([]byte{}, before...), after...)
}
