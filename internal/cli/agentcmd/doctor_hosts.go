package agentcmd

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/agent"
)

// hosts checks the hooks of hosts. A host without a hook is a problem only if it is
// wanted.
func (d *diagnosis) hosts(ctx context.Context, names []string, wanted bool) error {
	if name := d.env.Getenv(agent.NameVariable); name != "" {
		if err := inbox.CheckSubscriber(name); err != nil {
			d.bad(agent.NameVariable, "hooks read nothing in sessions with this name: "+err.Error(), "")
		} else {
			d.name = name
		}
	}
	found := 0
	for _, name := range names {
		host, _ := agent.Find(name)
		here, err := d.host(ctx, host, wanted)
		if err != nil {
			return err
		}
		found += here
	}
	if found > 0 {
		d.recordable()
	}
	if found == 0 && !wanted && !d.restores { // an administrator's machine needs no hook
		host, _ := agent.Find(names[0])
		d.bad("hooks", "no host has a hook of tundish, in your configuration or in this project's",
			"for example, run "+initLine(ctx, d.env, host, agent.Place{}, ""))
	}
	return nil
}

// host checks the hooks of one host, in the configuration of the user and of the project.
// It returns how many of these files have hooks.
func (d *diagnosis) host(ctx context.Context, host agent.Host, wanted bool) (found int, err error) {
	user := ""
	var reports []agent.Report
	var at agent.Place
	var absent agent.Report // of the user's
	for _, project := range []bool{false, true} {
		place, err := d.env.Place(project)
		if err != nil {
			return found, err
		}
		path := host.Path(place)
		if path == "" || sameFile(path, user) {
			continue
		}
		report := agent.Check(host, place, d.name)
		if !project {
			user, absent = path, report
			if wanted {
				adviseInit(ctx, d.env, host, place, "", &absent)
			}
		}
		if !report.Absent() {
			found++
			reports, at = append(reports, report), place
		}
	}
	if found > 0 {
		reports[found-1].Add(host.CheckVersion(ctx)...)
	}
	if found == 0 && wanted {
		d.report(ctx, absent)
	}
	if found > 0 && reports[found-1].InPlace { // the project's hook takes the place of the user's
		d.answers(host, at, reports[found-1])
		d.instructions(host, at, reports[found-1])
	}
	for _, report := range reports {
		d.report(ctx, report)
	}
	return found, nil
}

// answers reports what would stop the answer of a host's agent (SES-3).
func (d *diagnosis) answers(host agent.Host, place agent.Place, report agent.Report) {
	in, _ := inboxOf(d.env.WithFlags(report.Flags), place, report.Binary)
	found := host.Obstacles(place, in, report.Role())
	for _, f := range found {
		d.add(host.Name, f.State, f.What, f.Remedy)
	}
	if _, err := exec.LookPath("tundish"); err != nil {
		d.add(host.Name, agent.Note, notOnPath, "add "+filepath.Dir(report.Binary)+" to it")
	} else if len(found) == 0 && host.CanAllow(place) {
		d.good(host.Name, "the settings let agents answer without a dialog")
	}
}

// instructions reports whether the user has told agents what mail may ask. Those that mail wakes
// have nobody to ask (SES-19).
func (d *diagnosis) instructions(host agent.Host, place agent.Place, report agent.Report) {
	var missing agent.State
	if report.Wakes {
		missing = agent.Note
	}
	for _, f := range checkInstructions(host, place, report, missing) {
		d.add(host.Name, f.State, f.What, f.Remedy)
	}
}

// sameFile reports whether two paths are the same file. In the home folder, the files of
// the project and of the user are.
func sameFile(a, b string) bool {
	first, err := os.Stat(a)
	second, again := os.Stat(b)
	return a == b || err == nil && again == nil && os.SameFile(first, second)
}

// report adds the findings about a hook, and whether its subscriber has mail in the
// database of the hook.
func (d *diagnosis) report(ctx context.Context, report agent.Report) {
	f, differ := otherDatabase(d.env, report)
	if differ {
		f.Remedy = "to look there: " + agent.Call(report.Flags, "doctor", report.Host)
		report.Add(f)
	}
	if d.known || differ || d.env.Database == "" { // else it was said what is wrong with the database
		for _, f := range hookMail(ctx, d.env, report) {
			report.Add(f)
		}
	}
	for _, f := range report.Findings {
		d.findings = append(d.findings, aboutFinding{report.Host, f})
	}
}
