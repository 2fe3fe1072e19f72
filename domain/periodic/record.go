package periodic

import (
	"crypto/sha256"
	"fmt"
	"strings"
)

// StatePrefix followed by the ID of a periodic job names the state that stores the job's [Record].
const StatePrefix = "tundish-periodic/"

// ID returns the identifier of the periodic job with the given queue and key, as 32 hexadecimal digits.
func ID(queue, key string) string {
	return fmt.Sprintf("%.16x", sha256.Sum256([]byte(queue+"\n"+key)))
}

// IsID reports whether text has the form of an [ID].
func IsID(text string) bool { return len(text) == 32 && strings.Trim(text, "0123456789abcdef") == "" }

// These periods are in seconds.
const (
	// confirmInterval is how often the running calls record that they still serve a job.
	confirmInterval = 60 * 60
	// maxSilence is how long a confirmation counts as evidence that a program will publish the next run.
	maxSilence = 2 * confirmInterval
	// maxDelay is how late a run can be while a program is about to publish it.
	maxDelay = 60
	// listedSilence is how long a job stays in lists after its last confirmation. Nothing else says that its call
	// was removed from the program.
	listedSilence = 30 * 24 * 60 * 60
)

// Record holds everything that is stored about a periodic job. Releases up to 0.14.0 stored only the Progress, so in
// their records the other fields are zero until a program next makes the call that serves the job.
type Record struct {
	Queue string `json:"queue,omitempty"`
	Key   string `json:"key,omitempty"`
	Progress
	SeenAt int64 `json:"seen_at,omitempty"` // when a running call last stored the record
}

// NeedsConfirmation reports whether the call that serves the job must store the record again to show that it is still
// running (LIB-12.9).
func (r Record) NeedsConfirmation(now int64) bool {
	return r.Due != 0 && r.silence(now) >= confirmInterval
}

// IsListed reports whether the job belongs in a list of periodic jobs (LIB-12.10).
func (r Record) IsListed(now int64) bool {
	return r.Queue != "" && r.Due != 0 && r.silence(now) <= listedSilence
}

// IsExpected reports whether there is evidence that a program will publish the next run on time (LIB-12.11).
func (r Record) IsExpected(now int64) bool {
	isOverdue := now-r.Due > maxDelay
	return !isOverdue && r.silence(now) <= maxSilence
}

// silence returns the seconds since the last confirmation. One that lies in the future comes from a wrong clock, so
// its distance counts too.
func (r Record) silence(now int64) int64 { return max(now-r.SeenAt, r.SeenAt-now) }
