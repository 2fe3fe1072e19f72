package inbox

import (
	"database/sql"
	"math"
	"unsafe"
)

// The tables store times in milliseconds, while the ports use seconds. toMS clamps a time that
// would overflow.

const maxSeconds = math.MaxInt64 / 1000

// noEnd is inbox.NoEnd in milliseconds.
const noEnd = "253402300799000"

func toMS(seconds int64) int64 { return max(-maxSeconds, min(seconds, maxSeconds)) * 1000 }

// payloadColumn is a scan destination for a payload. It avoids a copy, because payloads may be
// large and a scan reads many. Its bytes must not be modified.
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

// unsafeString returns b as a string without copying it. b must not change while the string is in
// use.
func unsafeString(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

// sqlLimit converts a limit of the storage ports to a value for LIMIT. "No limit" is 0 in the
// ports, and -1 in SQLite.
func sqlLimit(limit int) int {
	if limit == 0 {
		return -1
	}
	return limit
}
