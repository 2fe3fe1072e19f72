package payload

import (
	"bytes"
	"hash/maphash"
	"slices"
)

// survey returns how deeply canonical text is nested, and whether one of its objects may repeat a name. If mayRepeat
// is false, none does. The tokenizer could find repeated names too, but it builds a map for each large object, and that
// takes longer than all its other work on a webhook.
func survey(text []byte) (depth int, mayRepeat bool) {
	seed := maphash.MakeSeed()
	hashes := make([]uint64, 0, 128) // of the names in the open objects
	starts := make([]int, 0, 16)     // for each open object or array, the length of hashes where it began
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '{', '[':
			starts = append(starts, len(hashes))
			depth = max(depth, len(starts))
		case '"':
			end := stringEnd(text, i)
			if isName := end+1 < len(text) && text[end+1] == ':'; isName {
				hashes = append(hashes, maphash.Bytes(seed, text[i:end]))
			}
			i = end
		case '}', ']':
			start := starts[len(starts)-1]
			names := hashes[start:]
			slices.Sort(names)
			mayRepeat = mayRepeat || len(slices.Compact(names)) < len(names)
			hashes, starts = hashes[:start], starts[:len(starts)-1]
		}
	}
	return depth, mayRepeat
}

// stringEnd returns the offset of the quote that closes the string opened at open, or len(text) if there is none.
func stringEnd(text []byte, open int) int {
	for end := open; ; {
		length := bytes.IndexByte(text[end+1:], '"')
		if length < 0 {
			return len(text)
		}
		end += 1 + length

		backslashes := 0
		for text[end-1-backslashes] == '\\' {
			backslashes++
		}
		if isEscaped := backslashes%2 == 1; !isEscaped {
			return end
		}
	}
}
