package setup

import (
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
)

// SharedInstructions is a file of instructions that several hosts read, usually through links.
type SharedInstructions struct {
	Path    string
	Readers string // the titles of the other hosts, joined for a sentence
}

// planInstructionsRemoval plans how to remove a host's instructions. If hosts outside the plan read
// the same file, --remove keeps the instructions for them. --instructions=false removes the text
// even then, because the user is withdrawing a permission, and this host would still read it in the
// shared file (SES-19.6).
func (plan *Plan) planInstructionsRemoval(p *HostPlan) (changes []*settings.Change, err error) {
	removals, err := p.Host.PlanInstructionsRemoval(plan.Request.Place)
	if err != nil {
		return nil, err
	}
	inPlan := func(h settings.Settings) bool {
		return slices.ContainsFunc(plan.Hosts, func(p *HostPlan) bool { return p.Host.Name == h.Name })
	}
	others := slices.DeleteFunc(settings.All(), inPlan)

	for _, removal := range removals {
		readers := strings.Join(connectedReaders(others, plan.Request.Place, removal), " and ")
		switch {
		case readers == "":
			changes = append(changes, removal)
		case plan.Request.Remove:
			p.KeptInstructions = append(p.KeptInstructions, SharedInstructions{removal.Path, readers})
		default:
			changes = append(changes, removal)
			p.note("the instructions are also gone for " + readers + ", because " + removal.Path + " is shared")
		}
	}
	return changes, nil
}

// hasOwnInstructions reports whether a host has instructions in a file that is not read by any host
// with tundish's hooks or plugin.
func hasOwnInstructions(h settings.Settings, place settings.Place) bool {
	removals, _ := h.PlanInstructionsRemoval(place) // doctor reports a broken file
	return slices.ContainsFunc(removals, func(removal *settings.Change) bool {
		return connectedReaders(settings.All(), place, removal) == nil
	})
}

// connectedReaders returns the titles of the hosts that have tundish's hooks or plugin, and that
// read their instructions from the file that change edits.
func connectedReaders(hosts []settings.Settings, place settings.Place, change *settings.Change) (titles []string) {
	for _, h := range hosts {
		if h.ReadsInstructionsIn(place, change) && isConnected(h, place) {
			titles = append(titles, h.Title)
		}
	}
	return titles
}

// isConnected reports whether a host has the plugin, or hooks of the user or of the present project.
func isConnected(h settings.Settings, place settings.Place) bool {
	return slices.ContainsFunc([]settings.Place{place.ForUser(), place.ForProject()}, func(p settings.Place) bool {
		report := h.Check(p, settings.Expected{})
		return h.Path(p) != "" && !report.Absent()
	})
}
