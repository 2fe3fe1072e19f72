package session

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/recipes"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/domain/inbox"
)

// watchingOn begins a session on the branch fix of me/app, with a remote on a host.
func (d desk) watchingOn(folder, remote string) *window {
	d.Helper()
	folder = d.clone(folder, "me/app", "fix")
	d.git(folder, "remote set-url origin git@"+remote+":me/app.git")
	return d.listening(folder)
}

// newsFrom publishes news of a branch on a server, as the poller does.
func (d desk) newsFrom(server, branch, text string) {
	d.Helper()
	payload := fmt.Appendf(nil, `{"repo":"me/app","branch":%q,"text":%q,"wake":true,"host":%q}`, branch, text, server)
	_, err := d.inbox.Publish(d.Context(), app.Message{Queue: inbox.WatchQueue, Payload: payload})
	d.must(err)
}

// resolve does what a round of the poller does when it finds the real names of hosts.
func (d desk) resolve(hosts rules.RealServers) {
	d.Helper()
	d.must(d.Records.SaveRealServers(d.Context(), hosts))
	d.must(d.FollowRealServers(d.Context(), d.inbox))
	d.AfterRound(d.Context(), d.inbox, d.BranchesToPoll())
}

// Rules: SES-9.20
func TestNewsFollowsTheRealNameOfAnAlias(t *testing.T) {
	d := newDesk(t)
	home, work := d.watchingOn("a", "home"), d.watchingOn("b", "work")
	d.newsFrom("ghe.test", "fix", "EARLY") // from a colleague's poller
	d.resolve(rules.RealServers{"home": "github.com", "work": "ghe.test"})
	d.newsFrom("github.com", "fix", "PUBLIC")
	d.has(work.woken(), "EARLY")
	d.isEmpty(work.fire("Stop"))
	d.has(home.woken(), "PUBLIC")

	d.resolve(rules.RealServers{"work": "new.test"})
	d.newsFrom("ghe.test", "fix", "FORMER")
	d.isEmpty(work.fire("Stop") + home.fire("Stop"))
	d.newsFrom("new.test", "fix", "MOVED")
	d.has(work.fire("Stop"), "MOVED")
}

// Rules: SES-9.20
func TestAnAliasAndItsRealNameShareTheirNews(t *testing.T) {
	d := newDesk(t)
	alias, plain := d.watchingOn("a", "work"), d.watchingOn("b", "ghe.test")
	d.resolve(rules.RealServers{"work": "ghe.test", "ghe.test": "ghe.test"})
	d.newsFrom("ghe.test", "fix", "RED")
	d.has(alias.woken()+plain.woken(), "RED")
}

// Rules: SES-9.15
func TestNewsOfAnEarlierReleaseReachesAnEnterpriseBranchOnce(t *testing.T) {
	d := newDesk(t)
	w := d.watchingOn("app", "ghe.test")
	d.news("fix", "DELIVERED", true)
	d.has(w.fire("Stop"), "DELIVERED")
	d.news("fix", "UNREAD", true)

	d.resolve(rules.RealServers{"ghe.test": "ghe.test"})
	if mail := w.fire("Stop"); strings.Contains(mail, "DELIVERED") || !strings.Contains(mail, "UNREAD") {
		t.Errorf("after the move to its own subscription, the session reads %q", mail)
	}
	d.news("fix", "LATER", true)
	d.has(w.fire("Stop"), "LATER")
}

// Rules: SES-9.20
func TestTheFirstSessionOnAServerLeavesTheUnreadNewsOfItsNamesake(t *testing.T) {
	d := newDesk(t)
	d.newsFrom("github.com", "fix", "PUBLIC")
	company := d.watchingOn("a", "ghe.test")
	d.AfterRound(t.Context(), d.inbox, []Upstream{{Server: "github.com", Repo: "me/app", Branch: "fix"}}) // it began earlier
	d.isEmpty(company.fire("Stop"))

	d.resolve(rules.RealServers{"ghe.test": "ghe.test"})
	d.isEmpty(company.fire("Stop"))
	public := d.start("claude-code", d.clone("b", "me/app", "fix"))
	public.hook.Recipes = []string{recipes.Watch}
	d.git(public.hook.Input.Folder, "remote set-url origin git@github.com:me/app.git")
	d.has(public.fire("SessionStart")+public.fire("Stop"), "PUBLIC")
}

// Rules: SES-9.22
func TestASessionOfAnEarlierReleaseGetsAFilterForItsServer(t *testing.T) {
	d := newDesk(t)
	public := d.watchingOn("app", "github.com")
	s := d.Records.Sessions()[0]
	recipe, _ := recipes.Find(recipes.Watch)
	earlier := inbox.DefaultRules(inbox.WatchQueue)
	earlier.Filter, earlier.Template = recipe.ForBranch("me/app", "fix").Filter, recipe.TemplateFor(false)
	subscription := rules.BranchSubscription{Recipe: recipes.Watch, Upstream: s.Upstream}.Stored(d.Records.User(), earlier)
	d.must(d.inbox.OpenSession(t.Context(), s.Name, []inbox.Subscription{subscription}))
	d.must(d.Edit(t.Context(), s, func(s *Record) error { s.SelectsByServer = false; return nil }))

	d.resolve(rules.RealServers{"ghe.test": "ghe.test"})
	d.newsFrom("ghe.test", "fix", "COMPANY")
	d.isEmpty(public.fire("Stop"))
	d.newsFrom("github.com", "fix", "PUBLIC")
	d.has(public.fire("Stop"), "PUBLIC")
}

// Rules: SES-9.14, SES-9.16
func TestAPushToAMirrorLeavesTheBranchWatchedOnGitHub(t *testing.T) {
	for name, c := range map[string]struct {
		confirmation rules.Confirmation
		wantPolled   string
	}{
		"not watched": {rules.Confirmation{Unwatched: true}, "github.com/main github.com/pay "},
		"watched":     {rules.Confirmation{Answered: true}, "github.com/main github.com/pay mirror.test/pay "},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			folder := d.served("app")
			d.git(d.Home, "init --bare -b main mirror/me/app.git")
			d.git(folder, "remote add mirror git@mirror.test:me/app.git")
			w := d.listening(folder)
			d.resolve(rules.RealServers{"example.com": "github.com"})

			const later = "GIT_COMMITTER_DATE=\"$(($(date +%s) + 1)) +0000\" "
			w.begin()
			w.call(pushing("pay") + " && " + later + "git -c url.$HOME/mirror/.insteadOf=git@mirror.test: push -q mirror pay")
			head, err := git.HeadOf(t.Context(), searchpath.Lookup{}, folder)
			d.must(err)
			d.is(head.PushedTo[0].Server+" "+head.PushedTo[1].Server, "mirror.test example.com")
			w.call("git switch -q main")
			w.fire("Stop")

			d.PushFinder(d.inbox)(t.Context(), func(ctx context.Context, _ Upstream) rules.Confirmation {
				d.must(d.Records.SaveRealServers(ctx, rules.RealServers{"mirror.test": "mirror.test"}))
				c.confirmation.RealServer, c.confirmation.Head = "mirror.test", head.Commit
				return c.confirmation
			})
			var polled string
			for _, branch := range d.BranchesToPoll() {
				polled += branch.KnownServer() + "/" + branch.Branch + " "
			}
			d.is(polled, c.wantPolled)
			d.newsFrom("github.com", "pay", "RED")
			d.has(w.woken(), "RED")
		})
	}
}
