package receipts

import (
	"bytes"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// These limit the beginning of a text, by which it is found in a transcript.
const (
	maxFingerprintLines = 6
	maxFingerprintWidth = 200 // in bytes
)

// Fingerprint recognizes a printed text in a line of a transcript, without holding any mail (RCPT-1.4). It describes the
// parts of the text between the characters that a host might escape or trim. A transcript has those parts as they are.
type Fingerprint struct {
	FirstLine string     `json:"beginning,omitempty"` // always tundish's own words
	Parts     []Checksum `json:"parts,omitempty"`     // of the next lines
}

// Checksum stands for some bytes.
type Checksum struct {
	Length int    `json:"n"`
	Sum    uint32 `json:"sum"`
}

// FingerprintOf returns the fingerprint of a text's beginning.
func FingerprintOf(text string) Fingerprint {
	lines := strings.SplitN(text, "\n", maxFingerprintLines+1)
	fingerprint := Fingerprint{FirstLine: domain.Truncate(lines[0], maxFingerprintWidth)}
	for _, line := range lines[1:min(len(lines), maxFingerprintLines)] {
		for _, part := range partsOf(domain.Truncate(line, maxFingerprintWidth)) {
			fingerprint.Parts = append(fingerprint.Parts, checksumOf(part))
		}
	}
	return fingerprint
}

// Matcher returns a function that reports whether a line has all parts of the text, in their order.
func (f Fingerprint) Matcher() func(line []byte) bool {
	firstParts := partsOf(f.FirstLine)
	return func(line []byte) bool {
		isFound := len(firstParts) > 0
		for i := 0; isFound && i < len(firstParts); i++ {
			_, line, isFound = bytes.Cut(line, firstParts[i])
		}
		for i := 0; isFound && i < len(f.Parts); i++ {
			line, isFound = f.Parts[i].cut(line)
		}
		return isFound
	}
}

func partsOf(text string) (parts [][]byte) {
	mayBeEscaped := func(r rune) bool { return r < ' ' || r > '~' || strings.ContainsRune(`"'\<>&`, r) }
	for field := range strings.FieldsFuncSeq(text, mayBeEscaped) {
		if part := strings.TrimSpace(field); part != "" {
			parts = append(parts, []byte(part))
		}
	}
	return parts
}

// checksumBase is that of a polynomial sum, which can roll along a line at a fixed cost for each byte.
const checksumBase = 1_000_003

func checksumOf(part []byte) Checksum {
	c := Checksum{Length: len(part)}
	for _, b := range part {
		c.Sum = c.Sum*checksumBase + uint32(b)
	}
	return c
}

// cut returns what follows the first bytes of a line that have the checksum.
func (c Checksum) cut(line []byte) (rest []byte, isFound bool) {
	if c.Length <= 0 || c.Length > len(line) {
		return nil, false
	}
	leavingWeight := uint32(1)
	for range c.Length {
		leavingWeight *= checksumBase
	}

	sum := checksumOf(line[:c.Length]).Sum
	for end := c.Length; ; end++ {
		if sum == c.Sum {
			return line[end:], true
		}
		if end == len(line) {
			return nil, false
		}
		sum = sum*checksumBase + uint32(line[end]) - leavingWeight*uint32(line[end-c.Length])
	}
}
