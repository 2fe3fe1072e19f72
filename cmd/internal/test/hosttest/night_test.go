//go:build linux

package hosttest_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/githubtest"
)

// What the jobs of the night print.
const (
	knownFlaw = "error: tinyhttp 2.1.0 has a known flaw"
	noEntry   = "error: CHANGELOG.md has no entry for this change"
	noNetwork = "error: connect ETIMEDOUT registry.example.com"
)

// night is a session whose user has gone to bed. After the task, its model acts only on mail.
type night struct {
	*session
	repo   *githubtest.Repo
	pushes int
}

// TestANightsWorkTakesFewItems has four jobs: audit is red on main too, changelog demands an entry,
// and e2e fails once for the network. Then a review comes. Three pushes and a rerun must take at
// most seven items.
// Rules: WATCH-9.2, WATCH-10.4, HOOK-5.2
func TestANightsWorkTakesFewItems(t *testing.T) {
	inEach(t, []seat{claudeTerminal, codexTerminal}, func(t *testing.T, at seat) {
		r := newRun(t, at.host)
		n := &night{repo: r.withOrigin()}
		r.withRerunningGH()
		n.repo.Associate("bea", "MEMBER")
		n.repo.Run("main", "CI", "audit").Job("audit").Fail("Audit", knownFlaw)
		r.tundish("init", "--instructions")
		n.session = at.open(r, "app", "the session")

		const task = "Add the feature, and see it through. Good night."
		first := n.pushesAt(task, func() { n.prompt(task) })
		pull := n.repo.Pull(n.repo, branch, githubtest.Login)
		tellsUser := n.on("This branch has not caused them", func(string) call {
			return n.host.shell("tundish send " + person + " 'audit fails on main too'")
		})
		first.Job("audit").Fail("Audit", knownFlaw)
		n.unattended(tellsUser)

		second := n.pushesAt(noEntry, func() {
			first.Job("test").Pass()
			first.Job("changelog").Fail("Check", noEntry)
		})
		n.rerunsAt(noNetwork, second, func() {
			finish(second, "test", "changelog")
			second.Job("e2e").Fail("Install", noNetwork)
		})
		finish(second, "e2e")
		n.readsVerdict(second)

		const review = "Please name the constant HOME_PAGE"
		third := n.pushesAt(review, func() { pull.Review("bea").Submit("CHANGES_REQUESTED", review) })
		finish(third, "test", "changelog", "e2e")
		n.readsVerdict(third)

		n.checkNoise()
		r.contains(r.read(filepath.Join(r.work, "reruns")), "run rerun")
		r.contains(r.tundish("list", "mail:"+person), "audit fails on main too")
	})
}

// withRerunningGH gives the agent a gh that notes its reruns in the worktree.
func (r *run) withRerunningGH() {
	script := "#!/bin/sh\nif [ \"$1\" = auth ]; then echo " + githubtest.Token + "; else echo \"$*\" >>reruns; echo Requested a rerun; fi\n"
	if err := os.WriteFile(filepath.Join(r.bin, "gh"), []byte(script), 0o700); err != nil {
		r.t.Fatal(err)
	}
}

// finish lets audit fail as it does on main, and the other jobs pass.
func finish(run *githubtest.Run, passing ...string) {
	run.Job("audit").Fail("Audit", knownFlaw)
	for _, job := range passing {
		run.Job(job).Pass()
	}
}

// pushesAt lets the model push when it reads a cue, and then ask for the result. It returns the run
// that the push has started.
func (n *night) pushesAt(cue string, happen func()) (run *githubtest.Run) {
	n.pushes++
	label := fmt.Sprint("push-", n.pushes, "-")
	push := n.on(cue, func(string) call {
		return gitCall(n.host, "", commit+"git push -u origin HEAD && git --no-pager log -1 --format="+label+"%H")
	})
	started := make(chan *githubtest.Run, 1)
	ask := n.on(label, func(read string) call {
		if pushed := regexp.MustCompile(label + `([0-9a-f]{40})`).FindStringSubmatch(read); pushed != nil {
			n.repo.Reset(branch, pushed[1], githubtest.Login)
			started <- n.repo.Run(branch, "CI", "test", "audit", "changelog", "e2e")
		}
		close(started)
		return n.host.shell("tundish ci")
	})

	happen()
	result := n.approved(push)
	if run = <-started; run == nil {
		n.run.t.Fatalf("the push has failed: %s", result)
	}
	n.run.contains(n.unattended(ask), "End your turn")
	return run
}

// rerunsAt lets the model run the command for a rerun that the mail with the cue names, and then
// ask for the result.
func (n *night) rerunsAt(cue string, run *githubtest.Run, happen func()) {
	command := regexp.MustCompile(fmt.Sprintf(`gh run rerun --job %d --repo [\w/]+`, run.Job("e2e").ID))
	rerun := n.on(cue, func(read string) call { return n.host.shell(command.FindString(read)) })
	ask := n.on("Requested a rerun", func(string) call {
		run.RerunFailed()
		return n.host.shell("tundish ci")
	})

	happen()
	n.run.contains(n.approved(rerun), "Requested a rerun")
	n.run.contains(n.unattended(ask), "End your turn")
}

func (n *night) readsVerdict(run *githubtest.Run) {
	n.reads(fmt.Sprintf("the checks on %s at %.7s have failed only as on main", branch, run.SHA))
}

// checkNoise looks at all that the model has read, once nothing more can come.
func (n *night) checkNoise() {
	t := n.run.t
	rest()
	rest()
	n.prompt("Good morning.") // which brings the mail that woke nobody
	read := n.last().text()

	items := regexp.MustCompile(`\[(?:github-watch|mail:[\w.-]+)#\d+\].*`).FindAllString(read, -1)
	slices.Sort(items) // the order of a request's fields is lost
	t.Logf("%d items:\n%s", len(items), strings.Join(items, "\n"))
	if len(items) > 7 {
		t.Errorf("the night took %d items", len(items))
	}
	for text, want := range map[string]int{
		knownFlaw: 1, noEntry: 1, noNetwork: 1, "have failed only as on": 2,
		"End your turn now": n.pushes + 1, "ci again": 0, " delivered=": 0, "names are not verified": 0,
	} {
		if got := strings.Count(read, text); got != want {
			t.Errorf("the model has read %q %d times, and not %d", text, got, want)
		}
	}
}
