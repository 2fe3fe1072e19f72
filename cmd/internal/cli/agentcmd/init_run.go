package agentcmd

import (
	"context"
	"os"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/setup"
	"github.com/tundish-go/tundish/cmd/internal/setup/doctor"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forges"
)

// run plans the changes for all hosts, and then confirms, applies and reports them.
func (c *initCall) run(ctx context.Context, args []string) error {
	if err := c.checkFlags(); err != nil {
		return err
	}
	if err := c.completeRequest(args); err != nil {
		return err
	}
	c.deps = setupDeps(c.env)
	if c.check {
		return c.checkHooks(ctx)
	}

	for _, forge := range forges.Listable() {
		for _, server := range *c.servers[forge.Kind] {
			if err := c.request.AddServer(ctx, c.deps, forge, server); err != nil {
				return err
			}
		}
	}
	if c.mayAsk() {
		if err := c.ask(ctx); err != nil {
			return err
		}
	}
	plan, err := setup.NewPlan(ctx, c.deps, c.request)
	if err != nil {
		return err
	}

	switch {
	case len(plan.Hosts) == 0 && c.request.Remove:
		c.env.Print("no host has a hook of tundish\n")
		return nil
	case c.request.Preview:
		c.noteRefusals(plan.Refusals)
		return c.preview(plan)
	case len(plan.Hosts) > 0:
		if err := c.apply(ctx, plan); err != nil {
			return err
		}
	}
	return c.failIfRefused(plan.Refusals)
}

// failIfRefused reports the hosts that init has left out, and returns an error if there are any.
func (c *initCall) failIfRefused(refusals []error) error {
	if len(refusals) == 0 {
		return nil
	}
	last := len(refusals) - 1
	c.noteRefusals(refusals[:last])
	return refusals[last]
}

func (c *initCall) noteRefusals(refusals []error) {
	for _, refusal := range refusals {
		c.env.Note("%v", refusal)
	}
}

// apply confirms, makes and reports the changes of a plan.
func (c *initCall) apply(ctx context.Context, plan *setup.Plan) error {
	if err := c.confirm(plan); err != nil {
		return err
	}

	report, err := plan.Apply(ctx)
	c.printReport(report) // the user must learn what was changed before an error
	if err != nil {
		return err
	}
	c.printClosing(report)
	return nil
}

// completeRequest fills in the parts of the request that no flag sets directly.
func (c *initCall) completeRequest(args []string) (err error) {
	r := &c.request
	if r.Place, err = c.env.Place(c.project); err != nil {
		return err
	}
	if len(args) > 0 {
		// Reject an empty name here, because it would later be taken for all hosts.
		h, err := setup.FindHost(args[0])
		if err != nil {
			return err
		}
		r.Host = h.Name
	}

	typed := slices.ContainsFunc(c.env.Args, func(word string) bool { return word == "--as" || strings.HasPrefix(word, "--as=") })
	if !typed && (r.Host == "" || r.Role != c.env.Getenv(host.NameVariable)) {
		// Without --as, TUNDISH_AS sets the role only if a HOST is given. The name of the session
		// that runs init must not become the role of all other sessions.
		r.Role = ""
	}

	r.Wake = c.switchOf("wake", c.wake)
	r.Allow = c.switchOf("allow", c.allow)
	r.Watch = c.watchSwitch()
	r.Instructions = c.switchOf("instructions", c.instructions)
	if c.given("every") {
		r.WakeEvery = c.every
	}
	return nil
}

func (c *initCall) watchSwitch() settings.Switch {
	if c.given("github") {
		return c.switchOf("github", c.github)
	}
	return c.switchOf("watch", c.watch)
}

func (c *initCall) switchOf(flag string, value bool) settings.Switch {
	switch {
	case value:
		return settings.On
	case c.given(flag):
		return settings.Off
	}
	return settings.Unchanged
}

func setupDeps(env *cli.Env) setup.Deps {
	return setup.Deps{
		Database:   env,
		DatabaseAt: func(flags []string) setup.Database { return env.WithFlags(flags) },
		Executable: os.Executable,
		Getenv:     env.Getenv,
		Lookup:     env.Lookup,
		Person:     cli.Person(""),
	}
}

// checkHooks prints the state of the hooks. It returns an error if one is missing or would not deliver
// (SETUP-6).
func (c *initCall) checkHooks(ctx context.Context) error {
	reports, err := doctor.CheckHooks(ctx, c.deps, c.request)
	for _, report := range reports {
		if c.env.JSON {
			c.env.PrintJSON(report)
		} else {
			for _, f := range report.Findings {
				printFinding(c.env, report.Host, f)
			}
		}
		if !report.Delivers {
			err = cli.Silent(&domain.Error{Code: domain.IO, Text: "the hook of " + report.Host + " would not deliver"})
		}
	}
	return err
}
