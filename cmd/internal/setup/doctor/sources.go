package doctor

import (
	"fmt"

	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// checkSources checks sources.yml and the runs of its entries. It says nothing if there are none.
func (d *diagnosis) checkSources() {
	if d.path == "" { // without a database, their runs are unknown
		return
	}

	sessions := d.deps.Database.Sessions()
	all, err := sessions.Sources.List()
	if err != nil {
		d.bad(service.AboutSource, "no source runs, because "+err.Error(), "")
		return
	}

	for _, finding := range append(service.SourceFindings(sessions), service.StallFindings(all)...) {
		d.addStatusFinding(finding)
	}

	withSession := 0
	for _, s := range all {
		for _, warning := range s.Warnings {
			d.add(service.AboutSource, settings.Note, warning, "")
		}
		if s.Recipient.HasSession() {
			withSession++
		}
	}
	if count := int64(len(all)); count > 0 {
		d.goodIfNoneSince(0, service.AboutSource,
			fmt.Sprintf("sources.yml has %s, %d with an open session; none keeps failing", humanize.Count(count, "source"), withSession))
	}
}
