package inboxcmd

import (
	"os"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain/inbox"
)

// printed is what do prints on standard output.
func printed(t *testing.T, do func(*cli.Env)) string {
	t.Helper()
	out, err := os.Create(t.TempDir() + "/stdout")
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	env := cli.NewEnv(cli.Program{Stdout: out})
	do(env)
	if err := env.Flush(); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(out.Name())
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// CMD-1, PULL-10, STO-6: the line of status, with rules that cannot be used and
// with a queue name of a taken-over database.
// Rules: CMD-0.14
func TestStatusLineShowsBrokenRulesAndOldQueueNames(t *testing.T) {
	base := app.BindingStatus{
		Subscription: "s", Subscriber: "a", Queue: "q", Cursor: 1, Unread: 2, NextAt: 3,
		Counts: inbox.Counts{Dropped: 4, Errors: 5, Parked: 6},
	}
	failed, broken, wild := base, base, base
	failed.LastError = "a\t\"b\"\u202e <c>"
	broken.Broken, broken.LastError = "newer rules", "old"
	wild.Queue = "a\tb\nc"
	for _, test := range []struct {
		status     app.BindingStatus
		text, json string
	}{
		{base, "s\ta\tqueue=q\tcursor=1\tunread=2\tnext_at=3\tdropped=4\terrors=5\tparked=6\tlast_error=", `{"subscription":"s","subscriber":"a","queue":"q","cursor":1,"unread":2,"next_at":3,"dropped":4,"errors":5,"parked":6}`},
		{failed, "s\ta\tqueue=q\tcursor=1\tunread=2\tnext_at=3\tdropped=4\terrors=5\tparked=6\tlast_error=" + `"a\t\"b\"\u202e <c>"`, ""},
		{broken, "s\ta\tqueue=q\tcursor=1\tunread=2\tnext_at=3\tdropped=4\terrors=5\tparked=6\tlast_error=" + `"newer rules"`, `{"subscription":"s","subscriber":"a","queue":"q","cursor":1,"unread":2,"next_at":3,"dropped":4,"errors":5,"parked":6,"last_error":"old","broken":"newer rules"}`},
		{wild, "s\ta\t" + `queue=a\u0009b\u000ac` + "\tcursor=1\tunread=2\tnext_at=3\tdropped=4\terrors=5\tparked=6\tlast_error=", ""},
	} {
		for _, asJSON := range []bool{false, true} {
			want := test.text
			if asJSON {
				want = test.json
			}
			if want == "" {
				continue
			}
			if got := printed(t, func(env *cli.Env) {
				env.JSON = asJSON
				printBinding(env, service.Binding{BindingStatus: test.status})
			}); got != want+"\n" {
				t.Errorf("got  %s\nwant %s", got, want)
			}
		}
	}
}

// Rules: NAME-5.2
func TestOnlyASessionWaitsForAPrompt(t *testing.T) {
	for name, c := range map[string]struct {
		wake session.Agent
		want string
	}{
		"worker":       {session.Agent{}, "next pull"},
		"app.claude":   {session.Agent{Sessions: []session.Session{{State: session.Idle}}}, "next prompt"},
		"in-container": {session.Agent{Elsewhere: true}, "next prompt"},
	} {
		if got := listeningText(service.Agent{Agent: app.Agent{Name: name}, Wake: c.wake}, "ann"); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
