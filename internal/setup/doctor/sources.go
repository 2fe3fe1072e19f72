package doctor

import (
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/internal/service"
)

// checkSources checks sources.yml and the runs of its entries. It says nothing if there are none.
func (d *diagnosis) checkSources() {
	if d.path == "" { // without a database, their runs are unknown
		return
	}
	sessions := d.deps.Database.Sessions()
	schedule, err := sessions.Sources.Schedule()
	if err != nil {
		d.bad(service.AboutSource, "no source runs, because "+err.Error(), "")
		return
	}
	for _, finding := range service.SourceFindings(sessions) {
		d.addStatusFinding(finding)
	}
	if count := int64(len(schedule.Runs)); count > 0 {
		d.goodIfNoneSince(0, service.AboutSource, "sources.yml has "+humanize.Count(count, "source")+", and none keeps failing")
	}
}
