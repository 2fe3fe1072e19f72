package inbox

import (
	"fmt"
	"strconv"
	"strings"
)

// minRandomLength is the length of the text that crypto/rand.Text returns, which may grow.
const minRandomLength = 26

// RowToken returns the token that identifies a message row added to an application's database at the given Unix time.
// The random argument comes from crypto/rand.Text. The token begins with the time, so that new tokens are appended in
// order to the inbox's index of dedupe ids.
func RowToken(now int64, random string) string { return fmt.Sprintf("%x-%s", now, random) }

// TimeOfRowToken returns the Unix time at which a row was added, or 0 if its token is damaged.
func TimeOfRowToken(token string) int64 {
	digits, _, _ := strings.Cut(token, "-")
	seconds, _ := strconv.ParseInt(digits, 16, 64)
	return seconds
}

// IsRowToken reports whether a dedupe id is a [RowToken] rather than an id chosen by a publisher.
func IsRowToken(id string) bool {
	_, random, _ := strings.Cut(id, "-")
	isBase32 := strings.Trim(random, "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567") == ""
	return TimeOfRowToken(id) > 0 && len(random) >= minRandomLength && isBase32
}
