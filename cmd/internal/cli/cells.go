package cli

import "unicode"

const (
	joiner        = 0x200d // makes one emoji of two
	emojiSelector = 0xfe0f // makes an emoji of the symbol before it
)

// cellsOf estimates how many columns of a terminal a text takes (SEE-4.15).
func cellsOf(text string) (cells int) {
	var previous rune
	for _, r := range text {
		cells += cellsAfter(previous, r)
		previous = r
	}
	return cells
}

// truncateCells returns the longest beginning of a text that takes at most some columns.
func truncateCells(text string, cells int) string {
	var previous rune
	for i, r := range text {
		if cells -= cellsAfter(previous, r); cells < 0 {
			return text[:i]
		}
		previous = r
	}
	return text
}

// cellsAfter returns how many columns a character adds to the one before it.
func cellsAfter(previous, r rune) int {
	isSkinTone := r >= 0x1f3fb && r <= 0x1f3ff
	switch {
	case r < 0x300:
		return 1
	case r == emojiSelector && !isWide(previous):
		return 1
	case unicode.In(r, unicode.Mn, unicode.Me, unicode.Cf), isSkinTone, previous == joiner && unicode.Is(unicode.So, r):
		return 0
	case isWide(r):
		return 2
	}
	return 1
}

// isWide reports whether a character is an East Asian one or an emoji that takes two columns.
func isWide(r rune) bool {
	for _, span := range [...][2]rune{
		{0x1100, 0x115f}, {0x2e80, 0xa4cf}, {0xac00, 0xd7a3}, {0xf900, 0xfaff}, {0xfe30, 0xfe6f}, {0xff01, 0xff60}, {0xffe0, 0xffe6},
		{0x20000, 0x3fffd}, // the spans above are East Asian, and those below emoji
		{0x231a, 0x231b}, {0x23e9, 0x23ec}, {0x23f0, 0x23f0}, {0x23f3, 0x23f3}, {0x2614, 0x2615}, {0x26a1, 0x26a1}, {0x26aa, 0x26ab},
		{0x26d4, 0x26d4}, {0x2705, 0x2705}, {0x270a, 0x270b}, {0x2728, 0x2728}, {0x274c, 0x274c}, {0x2753, 0x2755}, {0x2757, 0x2757},
		{0x2795, 0x2797}, {0x2b50, 0x2b50}, {0x2b55, 0x2b55}, {0x1f300, 0x1faff},
	} {
		if r >= span[0] && r <= span[1] {
			return true
		}
	}
	return false
}
