package service

import (
	"fmt"

	"github.com/tundish-go/tundish/internal/domain/source"
	"github.com/tundish-go/tundish/internal/session"
)

// SourceFindings returns the faults of sources, of which the user is notified (SRC-6.1). They quote nothing that a
// command has printed, because a notification may leave the machine.
func SourceFindings(sessions *session.Registry) (findings []Finding) {
	add := func(key string, weight Weight, text, remedy string) {
		findings = append(findings, Finding{
			About: AboutSource, Weight: weight, Text: text, Remedy: remedy, Command: []string{"sources"},
			Key: "source " + key, Topic: "source", Flickers: true,
		})
	}
	schedule, err := sessions.Sources.Schedule()
	if err != nil {
		add("file", Wrong, "sources.yml cannot be used, so no source runs", "")
	}
	for _, runs := range schedule.Runs {
		switch {
		case runs.IsFailing():
			add("fails "+runs.Name, Wrong, fmt.Sprintf("the source %s keeps failing, so %s hears nothing from it", runs.Name, runs.To), "")
		case runs.IsSlowed():
			add("slowed "+runs.Name, Attention,
				fmt.Sprintf("the source %s had news in %d runs in a row, so it now runs only every %d minutes", runs.Name, source.NoisyRuns, source.SlowedPause/60),
				"if its events only look new, give it an id in sources.yml that stays the same")
		}
	}
	return findings
}
