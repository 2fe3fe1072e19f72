package session

import (
	"context"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/cmd/internal/session/reconcile"
	"github.com/tundish-go/tundish/internal/test/short"
)

// Sessions open, work, switch branches and are killed at random. Each failure reaches the
// session on its branch that worked last, once, and waits if there is none.
// Rules: SES-9.1, SES-9.2
func TestNewsFindsItsSessionThroughARandomDay(t *testing.T) {
	short.Skip(t)
	d, random := newDesk(t), rand.New(rand.NewPCG(9, 24))
	main := d.clone("app", "me/app", "b0")
	d.git(main, "worktree add -b b1 ../tree")
	d.git(main, "branch b2")
	folders := []string{main, filepath.Join(d.Home, "tree")}
	on, waits := map[string]string{folders[0]: "b0", folders[1]: "b1"}, map[string]int{}
	blog := d.claude(d.clone("blog", "me/blog", "b0"), "blog.claude ")
	var open []*window // the one that worked last is the first
	got := func(w *window, text string) {
		t.Helper()
		branch := on[w.hook.Input.Folder]
		if n := strings.Count(text, "failed on "+branch); n != waits[branch] || strings.Count(text, "failed on") != n {
			t.Fatalf("want %d failures of %s in %q", waits[branch], branch, text)
		}
		waits[branch] = 0
	}
	for range 120 {
		folder, branch, i := folders[random.IntN(2)], fmt.Sprint("b", random.IntN(3)), random.IntN(4)
		switch step := random.IntN(5); {
		case step < 2:
			d.fail(branch)
			waits[branch]++
		case step == 2:
			d.git(folder, "switch --ignore-other-worktrees "+branch)
			on[folder] = branch
		case i >= len(open):
			open = slices.Insert(open, 0, d.start("claude-code", folder))
			got(open[0], open[0].fire("Stop"))
		case step == 3:
			open[i].kill()
			open = slices.Delete(open, i, i+1)
		default:
			open = slices.Concat(open[i:i+1], open[:i], open[i+1:])
			got(open[0], open[0].fire("Stop"))
		}
		for i, w := range slices.Backward(open) {
			if slices.ContainsFunc(open[:i], func(later *window) bool { return on[later.hook.Input.Folder] == on[w.hook.Input.Folder] }) {
				d.isEmpty(w.woken())
			} else {
				got(w, w.woken())
			}
		}
		d.isEmpty(blog.woken())
	}
}

// Rules: SES-9.2
func TestNewsWaitsADayForEachUser(t *testing.T) {
	d := newDesk(t)
	folder := d.clone("app", "me/app", "main")
	d.fail("main")
	d.clock.sleep(2 * time.Hour)
	d.fail("main")
	d.clock.sleep(23 * time.Hour)
	for _, user := range []desk{d, d.elsewhere()} {
		text := user.claude(folder, "app").woken()
		d.has(text, "[github#2]")
		d.has(text, "failed on")
	}
}

// Rules: SES-9.3
func TestSessionsBranchIsTheOneThatGitPushesTo(t *testing.T) {
	d := newDesk(t)
	const tracks = "branch.fix/a.remote fork,branch.fix/a.merge refs/heads/"
	for i, c := range []struct{ settings, want string }{
		{"push.default simple", "me/app fix/a"},
		{tracks + "fix/a", "bea/app fix/a"},
		{tracks + "main", "me/app fix/a"},
		{tracks + "other,push.default upstream", "bea/app other"},
		{tracks + "main,push.default current", "bea/app fix/a"},
		{"branch.fix/a.remote .,branch.fix/a.merge refs/heads/main", "me/app fix/a"},
		{"remote.pushDefault fork", "bea/app fix/a"},
		{"remote.pushDefault fork,branch.fix/a.pushRemote https://example.com/cy/app.git", "cy/app fix/a"},
		{"remote.origin.pushurl ssh://git@example.com:22/group/sub/app", "group/sub/app fix/a"},
		{"remote.origin.push +refs/heads/*:refs/heads/ann/*", "me/app ann/fix/a"},
		{"remote.origin.url https://ann:a@b@Example.com:8443/me/app", "me/app fix/a"},
		{"remote.origin.push HEAD:review", "me/app review"},
	} {
		folder := d.clone(fmt.Sprint("app", i), "me/app", "fix/a")
		d.git(folder, "remote add fork https://example.com/bea/app")
		for setting := range strings.SplitSeq(c.settings, ",") {
			d.git(folder, "config "+strings.Replace(setting, " ", " '", 1)+"'")
		}
		if up, err := git.UpstreamOf(t.Context(), searchpath.Lookup{}, folder); up.Server != "example.com" || up.Repo+" "+up.Branch != c.want {
			t.Errorf("with %s: %v, %v, want %s", c.settings, up, err, c.want)
		}
	}
}

// Rules: SES-10.2
func TestOneItemCausesOneNotice(t *testing.T) {
	d, notices := newDesk(t), 0
	d.send("fixer", "letter")
	all := []*window{d.start("codex", d.Home), d.start("codex", d.Home), d.start("codex", d.Home)}
	for _, w := range all {
		w.env["TUNDISH_AS"] = "fixer"
		w.hook.Host.Sessions.Notify = func(context.Context, searchpath.Lookup, string, string) error {
			notices++
			return nil
		}
		d.isEmpty(w.woken() + w.woken())
	}
	if notices != 1 {
		t.Errorf("there were %d notices", notices)
	}
	d.isEmpty(all[1].fire("Stop"))
	d.has(all[0].fire("UserPromptSubmit"), "letter")
}

// Rules: SES-9.4
func TestGitIsAskedAgainAfterAFailure(t *testing.T) {
	d := newDesk(t)
	folder := d.clone("app", "me/app", "main")
	t.Setenv("GIT_CONFIG_COUNT", "none")
	w := d.claude(folder, "app.claude ")
	d.fail("main")
	d.send("app.claude", "letter")
	d.has(w.fire("Stop"), "[mail:app.claude#")
	t.Setenv("GIT_CONFIG_COUNT", "0")
	s := d.Records.Sessions()[0]
	if reconcile.MayHaveMoved(s) || s.RetryAt == 0 {
		t.Fatalf("git is asked again at %d", s.RetryAt)
	}
	s.RetryAt -= 15
	d.must(d.Records.Save(s))
	d.has(w.woken(), "failed on main")
}

// Rules: SES-9.1
func TestOtherBranchesDoNotStayUnread(t *testing.T) {
	d := newDesk(t)
	w := d.claude(d.clone("app", "me/app", "main"), "app.claude ")
	d.fail("other")
	d.isEmpty(w.woken())
	agents, err := d.inbox.Agents(t.Context())
	if d.must(err); agents[0].Name != "app.claude" || agents[0].Unread != 0 {
		t.Errorf("the idle session is %+v", agents[0])
	}
}
