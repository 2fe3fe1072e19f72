package setup

import (
	"cmp"
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/cmd/internal/shell"
)

// InstructionsText returns the text of --instructions for the inbox that flags such as --db select.
func (d Deps) InstructionsText(flags []string) string {
	return settings.Instructions(cmp.Or(d.Person, "user"), shell.Call(flags))
}

// planInstructions plans how to add the instructions for agents, or to remove them (SES-19). If the
// request has neither --instructions nor --remove, it changes nothing, but may add a note that
// recommends the flag.
func (plan *Plan) planInstructions(p *HostPlan) (err error) {
	r := plan.Request
	text := plan.deps.InstructionsText(plan.deps.Database.GlobalFlags())
	outdated := p.Host.OutdatedInstructions(r.Place, text)
	wakes := (p.Wakes || p.Before.Wakes) && r.Wake != settings.Off

	var changes []*settings.Change
	switch {
	case r.Remove, r.Instructions == settings.Off:
		changes, err = plan.planInstructionsRemoval(p)
	case r.Instructions == settings.On:
		var note string
		changes, note, err = p.Host.PlanInstructions(r.Place, text)
		p.note(note)
	case outdated != "":
		p.note("the instructions in " + outdated + " are outdated; to renew them, add --instructions")
	case wakes && p.Host.CanInstruct(r.Place) && !p.Host.HasInstructions(r.Place):
		p.note("to let agents act on mail without asking you, add --instructions")
	}

	for _, change := range changes {
		if !slices.ContainsFunc(plan.Changes(), change.SameFile) { // hosts may share one file of instructions
			p.Changes = append(p.Changes, change)
		}
	}
	return err
}
