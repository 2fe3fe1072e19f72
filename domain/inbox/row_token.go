package inbox

import (
	"fmt"
	"strconv"
	"strings"
)

// minRandomLength is the length of the text that crypto/rand.Text returns, which may grow.
const minRandomLength = 26

// RowToken returns the token of a row that is added at the given Unix time. The random argument comes from
// crypto/rand.Text. The time comes first, which keeps the inbox's index of dedupe ids in order.
func RowToken(now int64, random string) string { return fmt.Sprintf("%x-%s", now, random) }

// TimeOfRowToken returns the Unix time at which a row was added, or 0 if its token is damaged.
func TimeOfRowToken(token string) int64 {
	digits, _, _ := strings.Cut(token, "-")
	seconds, _ := strconv.ParseInt(digits, 16, 64)
	return seconds
}

// IsRowToken reports whether a dedupe id is the token of a row rather than an id chosen by a publisher.
func IsRowToken(id string) bool {
	_, random, _ := strings.Cut(id, "-")
	isBase32 := strings.Trim(random, "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567") == ""
	return TimeOfRowToken(id) > 0 && len(random) >= minRandomLength && isBase32
}
