package poller

import (
	"bytes"
	"net/http"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/test/githubtest"
)

// rewrite replaces a text in the stored states, as anybody who can write the database may.
func (r *rig) rewrite(from, to string) {
	r.contains(r.states(""), from)
	states, _ := r.service.Inbox.States(r.Context(), "watch/")
	for _, s := range states {
		data := func([]int64) ([]byte, error) { return bytes.ReplaceAll(s.Data, []byte(from), []byte(to)), nil }
		if _, err := r.service.Inbox.CommitState(r.Context(), app.StateChange{Name: s.Name, Version: s.Version, Data: data}); err != nil {
			r.Fatal(err)
		}
	}
}

// Rules: WATCH-3.4
func TestStoredAnswersDoNotSteerTheToken(t *testing.T) {
	for _, c := range []struct{ name, from, to string }{
		{"repository", `"Name":"me/app"`, `"Name":"me/private"`},
		{"parent", `"Default":`, `"Parent":"me/private","Default":`},
		{"commit", `"SHA":"`, `"SHA":"private`},
		{"no pages", `"pages":`, `"pages":null,"no_checks":null,"other":`},
	} {
		t.Run(c.name, func(t *testing.T) {
			simulate(t, func(r *rig) {
				other := r.hub.Repo("me/private")
				other.Push("fix", "me")
				other.Run("fix", "CI", "test").End("failure")
				r.look("")
				r.rewrite(c.from, c.to)
				r.repo.RefuseChecks(true)
				r.hub.Intercept(func(_ http.ResponseWriter, req *http.Request) bool {
					if strings.Contains(req.URL.String(), "private") {
						r.Errorf("asked for %s", req.URL)
					}
					return false
				})
				r.look("")
			})
		})
	}
}

// GitHub gives each token its own ETags.
// Rules: WATCH-4.1
func TestTwoTokensKeepTheirETags(t *testing.T) {
	simulate(t, func(r *rig) {
		r.repo.Pull(r.repo, "fix", "me")
		both := func() int {
			for _, token := range []string{"another-made-up-token", githubtest.Token} {
				r.hub.SetToken(token)
				r.env["GH_TOKEN"] = token
				r.look("")
			}
			return r.hub.Counts().Charged
		}
		if first, second := both(), both(); second != first {
			r.Errorf("%d more requests count, though nothing has changed", second-first)
		}
	})
}

// Rules: WATCH-3.1
func TestRemoteCannotLeaveTheAPI(t *testing.T) {
	simulate(t, func(r *rig) {
		r.watch("../..", "fix")
		r.fails("is not a valid path", "remote")
	})
}
