package agentcmd

import (
	"context"
	"io"
	"strings"

	"github.com/tundish-go/tundish/internal/setup"
	"github.com/tundish-go/tundish/internal/setup/settings"
)

// mayAsk reports whether a person is at the terminal, and has not given --yes.
func (c *initCall) mayAsk() bool { return c.env.CanAsk() && !c.yes }

// askQuestions asks about each feature that neither a flag nor an earlier run has settled, and puts the
// answers into the request.
func (c *initCall) askQuestions(ctx context.Context) error {
	open, err := setup.OpenQuestions(ctx, c.deps, c.request)
	if err != nil {
		return err
	}
	ask := func(isOpen bool, answer *settings.Switch, question string) {
		if isOpen && c.env.Confirm(false, "%s", question) == nil {
			*answer = settings.On
		}
	}
	ask(open.Wake, &c.request.Wake, "May mail wake idle agents (--wake: "+setup.WakeCost+")?")
	ask(open.Allow, &c.request.Allow, "May agents answer unattended (--allow: "+setup.AllowCost+")?")
	ask(open.GitHub, &c.request.GitHub, "Should agents hear of builds and reviews on their branches (--github: "+setup.GitHubCost+")?")
	if open.Instructions {
		_, _ = io.WriteString(c.env.Stderr, "\n"+c.deps.InstructionsText(c.env.GlobalFlags())+"\n")
	}
	ask(open.Instructions, &c.request.Instructions, "Add this to your own instructions for agents (--instructions; you can edit it)?")
	return nil
}

// offerTrust asks whether to trust the review apps. With --print, it shows what a yes would change (WATCH-1.4).
func (c *initCall) offerTrust(plan *setup.Plan) {
	if !c.mayAsk() {
		return
	}
	const question = "Should agents hear these review apps: %s (watch.trust: an app can repeat what strangers wrote)?"
	switch change := plan.OfferTrust(); {
	case change == nil:
	case c.request.Preview:
		_, _ = io.WriteString(c.env.Stderr, "init would ask whether to trust review apps, with this change:\n"+change.Diff())
	case c.env.Confirm(false, question, strings.Join(setup.ReviewApps(), ", ")) == nil:
		plan.AcceptTrust(change)
	}
}

// offerNotifications asks whether to show notifications on this desktop (NOTIFY-6).
func (c *initCall) offerNotifications() error {
	if !c.mayAsk() || c.request.Remove {
		return nil
	}
	const question = "Show a desktop notification when an agent is stuck on you? That adds %s to %s."
	offer := setup.OfferNotifications(c.deps)
	accepted := offer != nil && c.env.Flush() == nil && c.env.Confirm(false, question, offer.Program, offer.Path) == nil
	if !accepted {
		return nil
	}
	if err := offer.TurnOn(); err != nil {
		return err
	}
	c.env.Print("wrote %s; tundish doctor sends a test notification\n", offer.Path)
	if offer.ToDo != "" {
		c.env.Print("  to do: %s\n", offer.ToDo)
	}
	return nil
}

// confirm shows each change, and asks about it on a terminal. A removal for which no host was named gets one
// question instead, and hooks that name sessions get none.
func (c *initCall) confirm(plan *setup.Plan) error {
	if c.request.NamesSessions() {
		return nil
	}
	if c.request.Remove && c.request.Host == "" {
		var titles []string
		for _, p := range plan.Hosts {
			titles = append(titles, p.Host.Title)
		}
		return c.env.Confirm(c.yes, "Remove tundish from %s?", strings.Join(titles, ", "))
	}
	for _, change := range plan.Changes() {
		if err := confirmChange(c.env, change, c.yes); err != nil {
			return err
		}
	}
	return nil
}
