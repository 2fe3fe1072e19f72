//go:build unix

package main_test

import (
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/internal/test/short"
)

// A refused turn calls the function too, but the turns after it do not.
// Rules: WORK-3.1, PG-6.10
func TestRunnerStoresItsNotesInOptimisticTurns(t *testing.T) {
	short.Skip(t)
	const jobs = 40
	server := pgtest.Start(t, pgtest.Settings{Config: []string{"track_functions=pl"}})
	f := front{T: t, b: builds[0], dir: t.TempDir(), flags: []string{"--db=postgres:///?schema=night"}}
	f.b.env = clientEnv(t, server.Address(""))
	run(t, f.b, f.dir, strings.Repeat("it's a \\ job\n", jobs), f.flags[0], "publish", "jobs", "--lines", "--raw")
	f.run("work", "night", "--queue", "jobs", "--", "cat")
	if notes := f.run("list", "jobs", "--jq", ".acks[].note"); notes != strings.Repeat("it's a \\ job\n", jobs) {
		t.Errorf("the notes are\n%s", notes)
	}

	const mostAreOptimistic = "SELECT (COALESCE(sum(calls), 0) > $1::int / 2)::text FROM pg_stat_user_functions WHERE funcname = 'tundish_take_turn'"
	for end := time.Now().Add(30 * time.Second); server.Query(t, mostAreOptimistic, jobs) != "true"; time.Sleep(100 * time.Millisecond) {
		if time.Now().After(end) { // the server publishes its statistics with a delay
			t.Fatal("most turns were usual ones")
		}
	}
}

// Rules: WORK-8.3, WORK-8.6
func TestServerCountsTheAttemptsOfACommittingRunner(t *testing.T) {
	short.Skip(t)
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	f := front{T: t, b: builds[0], dir: t.TempDir(), flags: []string{"--db=postgres:///?schema=night"}}
	f.b.env = clientEnv(t, pgtest.Start(t, pgtest.Settings{}).Address(""))
	shop := t.TempDir()
	setUp := "git init -q && git config user.name dev && git config user.email dev@example.com && git commit -q --allow-empty -m Start"
	if output, err := exec.Command("sh", "-c", `cd "$0" && `+setUp, shop).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}

	for _, job := range []string{"touch one", "touch broken", "test -e broken && mv broken two || touch broken"} {
		f.run("publish", "jobs", "--raw", job)
	}
	runner := command(t, f.b, f.dir, f.flags[0], "work", "night", "--queue", "jobs", "--commit", "--check", "! test -e broken", "--", "sh", "-c", "head -n 1 | sh")
	runner.Dir = shop
	output, _ := runner.CombinedOutput()

	got := f.run("list", "jobs", "--jq", `.deliveries[0] | if .state == "dead" then .attempts else .state end`)
	if got != "done\n3\ndone\n" {
		t.Errorf("the jobs are\n%s%s", got, output)
	}
	for job, want := range map[string]string{"1": "[]\n", "2": "[1,2,3]\n", "3": "[1]\n"} {
		if got := f.run("show", job, "--jq", "[.history[]?.attempt]"); got != want {
			t.Errorf("job %s has failures of the attempts %s, want %s", job, got, want)
		}
	}
}
