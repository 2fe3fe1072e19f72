package service

import (
	"fmt"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// ExplainPeriodic says in whole sentences why the next run of a periodic job is not expected, and what would bring it.
// It returns "" if the run is expected (LIB-12.11).
func ExplainPeriodic(job app.PeriodicJob, now time.Time) string {
	due, seen := humanize.Moment(job.At, now), humanize.Distance(job.SeenAt, now.Unix())
	switch {
	case job.IsExpected:
		return ""
	case job.At <= now.Unix():
		return fmt.Sprintf("No program has published the run that was due at %s. It comes late once a program calls PublishEvery for this job.", due)
	}
	return fmt.Sprintf("A program last confirmed this schedule %s. The run at %s comes only if a program calls PublishEvery for this job again.", seen, due)
}
