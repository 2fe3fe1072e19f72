package inbox

import (
	"database/sql"
	"math"
	"unsafe"
)

// Times are stored in milliseconds, and are seconds in the ports. A time that does not
// fit becomes the nearest one that does.

const maxSeconds = math.MaxInt64 / 1000

func toMS(seconds int64) int64 { return max(-maxSeconds, min(seconds, maxSeconds)) * 1000 }

// payloadColumn is the destination of a column with a payload. It makes no copy, because
// payloads may be large, and a scan reads many.
type payloadColumn []byte

// Scan implements [sql.Scanner].
func (p *payloadColumn) Scan(value any) error {
	var text sql.NullString
	err := text.Scan(value)
	*p = nil
	if text.String != "" {
		*p = unsafe.Slice(unsafe.StringData(text.String), len(text.String))
	}
	return err
}

// unsafeString returns b as a string without a copy. B must not change while the string is used.
func unsafeString(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

// sqlLimit returns a limit for SQLite, where a negative number means no limit.
func sqlLimit(limit int) int {
	if limit == 0 {
		return -1
	}
	return limit
}
