package service

import (
	"fmt"

	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/session/sources"
	"github.com/tundish-go/tundish/domain/source"
)

// AllSourceFindings returns what status says about sources: their faults, and those that nothing starts.
func (s *Service) AllSourceFindings() []Finding {
	all, _ := s.Sessions.Sources.List() // SourceFindings reports the error
	return append(SourceFindings(s.Sessions), StallFindings(all)...)
}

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
		case runs.IsStopped():
			add("cut "+runs.Name, Wrong, source.ExplainCut(runs.Name, runs.CutLine), source.CutRemedy)
		case runs.IsFailing():
			add("fails "+runs.Name, Wrong, fmt.Sprintf("the source %s keeps failing, so %s hears nothing from it", runs.Name, runs.To), "")
		case runs.IsSlowed():
			add("slowed "+runs.Name, Attention,
				fmt.Sprintf("the source %s had news in %d runs in a row, so it now runs only every %d minutes", runs.Name, source.NoisyRuns, source.SlowedPause/60),
				"if the same events come again, their id changes between runs; correct that in sources.yml, or else select fewer events")
		}
	}
	return findings
}

// StallFindings returns the sources that nothing starts. They notify nobody, because the user may have turned waking
// off, or may be about to open the recipient's first session (SRC-6.3).
func StallFindings(all []sources.Status) (findings []Finding) {
	for _, s := range all {
		if s.IsStalled {
			cause, remedy := ExplainStall(s)
			findings = append(findings, Finding{
				About: AboutSource, Weight: Attention, Command: []string{"sources"},
				Text: "the source " + s.Name + " does not run, because " + cause, Remedy: remedy,
			})
		}
	}
	return findings
}

// ExplainStall says why nothing starts a stalled source, and what helps.
func ExplainStall(s sources.Status) (cause, remedy string) {
	if s.Recipient == source.Unknown {
		return "no session on this machine is known as " + s.To, "start that session, or correct the recipient in sources.yml; tundish agents lists the names"
	}
	return s.To + " has no waiter that starts it", "run tundish init --wake unless you have, and type a prompt in that session"
}
