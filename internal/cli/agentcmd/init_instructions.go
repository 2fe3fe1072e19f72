package agentcmd

import (
	"cmp"
	"slices"

	"github.com/tundish-go/tundish/internal/agent"
	"github.com/tundish-go/tundish/internal/cli"
)

const uninstructed = "without instructions from you, agents often ask in the terminal before they act on mail"

// instructions returns the text of --instructions for the inbox that the global flags name.
func instructions(flags []string) string {
	return agent.Instructions(cmp.Or(cli.Person(""), "user"), agent.Call(flags))
}

// planInstructions plans --instructions, or their removal (SES-19). Without the flag, they stay
// as they are. earlier has the plans of other hosts, which may share the file.
func (s *setup) planInstructions(p *hostPlan, earlier []*hostPlan) (err error) {
	var changes []*agent.Change
	text := instructions(s.env.GlobalFlags())
	outdated := p.host.OutdatedInstructions(s.place, text)
	switch {
	case s.remove, s.off("instructions", s.instructions):
		changes, err = p.host.Uninstruct(s.place)
	case s.instructions:
		var note string
		changes, note, err = p.host.Instruct(s.place, text)
		p.note(note)
	case outdated != "":
		p.note("the instructions in " + outdated + " are outdated; to renew them, add --instructions")
	case (p.wakes || p.before.Wakes) && !s.off("wake", s.wake) && p.host.CanInstruct(s.place) && !p.host.Instructed(s.place):
		p.note("to let agents act on mail without asking you, add --instructions")
	}
	for _, change := range changes {
		if !slices.ContainsFunc(earlier, func(other *hostPlan) bool { return slices.ContainsFunc(other.changes, change.SameFile) }) {
			p.changes = append(p.changes, change)
		}
	}
	return err
}

// checkInstructions reports the state of a host's instructions. If there are none, it returns a
// finding with the state missing, or nothing if that is empty.
func checkInstructions(host agent.Host, place agent.Place, report agent.Report, missing agent.State) []agent.Finding {
	place.Project = false // those of the user hold in every project
	again := host.Init(place, report.Role(), report.Flags, "--instructions")
	found := host.CheckInstructions(place, instructions(report.Flags), again)
	if found == nil && missing != "" && host.CanInstruct(place) {
		return []agent.Finding{{State: missing, What: uninstructed, Remedy: "run " + again}}
	}
	return found
}

// checkInstructions is for --check. Only the flag makes it a fault to have them or to lack them.
func (s *setup) checkInstructions(host agent.Host, report agent.Report) []agent.Finding {
	switch {
	case s.instructions:
		return checkInstructions(host, s.place, report, agent.Bad)
	case s.given("instructions") && host.Instructed(s.place):
		remedy := "run " + host.Init(s.place, report.Role(), report.Flags, "--instructions=false")
		return []agent.Finding{{State: agent.Bad, What: "your instructions still let agents act on mail", Remedy: remedy}}
	}
	return checkInstructions(host, s.place, report, "")
}
