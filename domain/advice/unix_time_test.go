package advice

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: IN-3.2
func TestUnixTimeIsRefusedAsADuration(t *testing.T) {
	const now = 1_800_000_000
	type call struct {
		Caller
		Duration
	}
	delay := call{Caller{Language: Shell}, Duration{Flag: "delay", Seconds: now + 60, TimeFlag: "at", TimeField: "Release"}}
	row := table.Of(t, delay, func(c call) string {
		err := c.CheckDuration(c.Duration, now)
		if err == nil || !c.MayBeUnixTime() {
			return ""
		}
		return strings.Replace(err.Error(), "looks like a Unix time, but is a duration of 57 years;", "|", 1)
	})
	row("a shell", "--delay 1800000060 | for that time, give --at=@1800000060", nil)
	row("a call", `delay 1800000060 | for that time, give at="@1800000060"`, func(c *call) { c.Language = Call })
	row("Go", "Release 1800000060 | for that time, give Release: inbox.When{At: 1800000060}", func(c *call) { c.Language = Go })
	row("no option takes a time", "--lease 1800000060 | give the number of seconds from now, which is 60 for that time",
		func(c *call) { c.Duration = Duration{Flag: "lease", Seconds: now + 60} })
	row("the time has come", "--lease 1800000000 | give the number of seconds from now", func(c *call) { c.Duration = Duration{Flag: "lease", Seconds: now} })
	row("ten years", "", func(c *call) { c.Seconds = 10 * secondsPerYear })
	row("a hundred years", "", func(c *call) { c.Seconds = 100 * secondsPerYear })
}
