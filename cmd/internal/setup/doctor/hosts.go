package doctor

import (
	"context"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/setup"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain/inbox"
)

// checkHosts checks the hooks of the host that the options name, or else of all hosts.
func (d *diagnosis) checkHosts(ctx context.Context, hosts []settings.Settings) error {
	if name := d.deps.Getenv(host.NameVariable); name != "" {
		if err := inbox.CheckSubscriber(name); err != nil {
			d.bad(host.NameVariable, "hooks read nothing in sessions with this name: "+err.Error(), "")
		} else {
			d.agentName = name
		}
	}
	place, err := d.deps.Place()
	if err != nil {
		return err
	}

	anyHooked := false
	for _, h := range hosts {
		if d.checkHost(ctx, h, place) {
			anyHooked = true
		}
	}
	switch {
	case anyHooked:
		d.checkRecordsWritable()
	case d.options.Host != "" || d.options.Restored: // an administrator's machine needs no hook
	case d.servesOnlyPrograms():
		reason := "queues need none"
		if len(d.queues) == 0 {
			reason = "the outbox needs none"
		}
		d.add("hooks", settings.Note, "no host has a hook of tundish, and "+reason,
			"to connect an agent, run "+firstInitLine(ctx, d.deps.Deps, place.ForUser()))
	default:
		d.bad("hooks", "no host has a hook of tundish, in your configuration or in this project's",
			"for example, run "+firstInitLine(ctx, d.deps.Deps, place.ForUser()))
	}
	return nil
}

// servesOnlyPrograms reports whether the database's queues or its outbox are in use, and no queue is for an agent
// (SETUP-6.9).
func (d *diagnosis) servesOnlyPrograms() bool {
	isInUse := len(d.queues) > 0 || d.usesOutbox
	isForAgents := func(queue string) bool { return inbox.MailboxOwner(queue) != "" || queue == inbox.WatchQueue }
	return isInUse && !slices.ContainsFunc(d.queues, isForAgents)
}

// checkHost checks the hooks of one host in the user's files and in the project's, and reports whether it has
// any. Missing hooks are a problem only if the options name the host.
func (d *diagnosis) checkHost(ctx context.Context, h settings.Settings, place settings.Place) (hooked bool) {
	user, project := place.ForUser(), place.ForProject()
	expected := settings.Expected{Subscriber: d.agentName}
	ofUser := h.Check(user, expected)

	var reports []settings.Report
	if !ofUser.Absent() {
		reports, place = append(reports, ofUser), user
	}
	// In the home folder, the project's file is the user's.
	if path := h.Path(project); path != "" && !setup.SameFile(path, h.Path(user)) {
		if ofProject := h.Check(project, expected); !ofProject.Absent() {
			reports, place = append(reports, ofProject), project
		}
	}
	if len(reports) == 0 {
		if d.options.Host != "" {
			adviseInit(ctx, d.deps.Deps, h, user, "", &ofUser)
			d.addHookReport(ctx, ofUser)
		}
		return false
	}

	effective := &reports[len(reports)-1] // the project's hook takes the place of the user's
	effective.Add(h.CheckVersion(ctx, reports...)...)
	if effective.InPlace {
		d.checkPermissions(h, place, *effective)
		var ifMissing settings.State
		if effective.Wakes { // an agent that mail has woken has nobody to ask (SES-19)
			ifMissing = settings.Note
		}
		d.addAll(h.Name, checkInstructions(d.deps.Deps, h, place, *effective, ifMissing))
	}
	for _, report := range reports {
		d.addHookReport(ctx, report)
	}
	return true
}

// checkPermissions reports the settings that would keep a host's agents from answering their mail
// (SES-3).
func (d *diagnosis) checkPermissions(h settings.Settings, place settings.Place, hook settings.Report) {
	in, _ := setup.AgentInbox(d.deps.DatabaseAt(hook.Flags), place, hook.Binary)
	obstacles := h.Obstacles(place, in, hook.Role())
	d.addAll(h.Name, obstacles)
	if _, err := exec.LookPath("tundish"); err != nil {
		d.add(h.Name, settings.Note, setup.NotOnPath, "add "+filepath.Dir(hook.Binary)+" to it")
	} else if len(obstacles) == 0 && h.CanAllow(place) {
		d.good(h.Name, "the settings let agents answer without a dialog")
	}
}

// addHookReport adds the findings about a hook, and about its subscriber in the hook's database.
func (d *diagnosis) addHookReport(ctx context.Context, hook settings.Report) {
	d.addAll(hook.Host, hook.Findings)
	mismatch := d.deps.DatabaseMismatch(hook)
	if mismatch != "" {
		d.add(hook.Host, settings.Note, mismatch, "to look there: "+shell.Call(hook.Flags, "doctor", hook.Host))
	}
	failureReported := d.path != "" && !d.bindingsRead
	if !failureReported || mismatch != "" {
		d.addAll(hook.Host, checkSubscriber(ctx, d.deps.Deps, hook))
	}
}
