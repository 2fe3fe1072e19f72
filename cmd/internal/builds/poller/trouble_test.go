package poller

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/tundish-go/tundish/internal/test/githubtest"
)

// respond returns an answer with a body, and the names and values of headers.
func respond(status int, body func(*http.Request) io.Reader, header ...string) transportFunc {
	return func(req *http.Request) (*http.Response, error) {
		resp := &http.Response{StatusCode: status, Header: http.Header{}, Body: io.NopCloser(body(req)), Request: req}
		for i := 0; i < len(header); i += 2 {
			resp.Header.Set(header[i], header[i+1])
		}
		return resp, nil
	}
}

func text(body string) func(*http.Request) io.Reader {
	return func(*http.Request) io.Reader { return strings.NewReader(body) }
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(p []byte) (int, error) { return f(p) }

func flood(*http.Request) io.Reader {
	return readerFunc(func(p []byte) (int, error) { return len(p), nil })
}

func trickle(req *http.Request) io.Reader {
	return readerFunc(func(p []byte) (int, error) {
		time.Sleep(time.Second) // on the fake clock
		return copy(p, " \n"), req.Context().Err()
	})
}

func silent(req *http.Request) (*http.Response, error) {
	<-req.Context().Done()
	return nil, req.Context().Err()
}

// Rules: WATCH-5.4, WATCH-3.2
func TestBadAnswerLosesNothing(t *testing.T) {
	const notJSON = "is not the JSON"
	for name, c := range map[string]struct {
		answer transportFunc
		says   string
	}{
		"a web page":    {respond(200, text("<html>\nSign in")), notJSON},
		"empty":         {respond(200, text("")), notJSON},
		"null":          {respond(200, text("null")), notJSON},
		"no fields":     {respond(200, text("{}")), notJSON},
		"null entries":  {respond(200, text("[null]")), notJSON},
		"cut off":       {respond(200, func(*http.Request) io.Reader { return iotest.ErrReader(io.ErrUnexpectedEOF) }), "cut off"},
		"endless":       {respond(200, trickle), "did not end within 15s"},
		"endless error": {respond(500, trickle), "500"},
		"silence":       {silent, "nothing came within 15s"},
		"echo":          {respond(422, text(`{"message":"`+githubtest.Token+`"}`)), "422"},
		"not HTTP":      {func(*http.Request) (*http.Response, error) { return nil, errors.New("malformed " + githubtest.Token) }, "malformed ***"},
		"redirect away": {respond(301, text(""), "Location", "http://127.0.0.1:81/repos/me/app"), "301"},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(r *rig) {
				r.answer("/user", c.answer) // once the account is known, a poll can do without it
				if r.fails(c.says); r.states("branch") != "" {
					r.Error("a poll without an account stored a state")
				}
				r.transport = r.hub
				r.survives(c.answer, c.says, "/branches/fix", "/pulls", "/pulls/1", "/reviews", "/comments", "/runs", "/jobs", "/check-runs", "/status")
			})
		})
	}
	simulate(t, func(r *rig) { r.survives(respond(200, flood), "longer than 16 MiB", "/runs") })
	simulate(t, func(r *rig) {
		r.survives(respond(200, text("[]"), "Link", `</x?page=2>; rel="next"`), "more than 50 pages", "/reviews")
	})
	simulate(t, func(r *rig) { r.survives(respond(301, text(""), "Location", "/repos/me/app/pulls"), "301", "/pulls") })
}

func (r *rig) survives(bad transportFunc, says string, paths ...string) {
	p := r.repo.Pull(r.repo, "fix", "me")
	run := r.repo.Run("fix", "CI", "test", "lint")
	run.Job("test").End("failure")
	r.look("failed!")
	p.Comment("ann", "meanwhile")
	run.Job("lint").Pass() // so the jobs are read again
	for _, path := range paths {
		before := r.states("branch")
		r.answer(path, bad)
		if r.fails(says); path == "/branches/fix" && r.states("branch") != before {
			r.Error("a poll without a head changed the state")
		}
		r.summary("failed [CI / test] 1 ")
	}
	r.transport = r.hub
	if r.look("comment!", "meanwhile"); len(r.stored()) != 2 {
		r.Errorf("the queue has %v", r.stored())
	}
}

// Rules: WATCH-7.1, WATCH-3.2
func TestBadLogStillGivesMail(t *testing.T) {
	for says, answer := range map[string]transportFunc{
		"too slow":       respond(200, trickle),
		"cannot be read": func(*http.Request) (*http.Response, error) { return nil, io.EOF },
		"302":            respond(302, text(""), "Location", "/blob"),
		"token ***":      respond(200, text("##[group]Run make\n##[endgroup]\ntoken "+githubtest.Token+"\n##[error]failed\n")),
	} {
		simulate(t, func(r *rig) {
			r.repo.Run("fix", "CI", "test").End("failure")
			r.hub.Intercept(func(w http.ResponseWriter, req *http.Request) bool {
				http.Redirect(w, req, "/blob?"+githubtest.Signature, http.StatusFound)
				return strings.HasSuffix(req.URL.Path, "/logs")
			})
			r.answer("/blob", func(req *http.Request) (*http.Response, error) {
				r.secret(fmt.Sprint(req.Header))
				return answer(req)
			})
			r.look("failed!", "CI / test")
			r.contains(fmt.Sprint(r.notes, r.stored()), says)
		})
	}
}

// Rules: WATCH-5.3
func TestUnreachableBranchIsReportedAndRecovers(t *testing.T) {
	simulate(t, func(r *rig) {
		recovers := func(from string) {
			r.contains(r.status(), "fix of me/app "+from)
			if r.look(""); r.status() != "" {
				r.Errorf("status says %q", r.status())
			}
		}
		r.hub.Outage(502, time.Hour)
		r.runFor(10*time.Minute - time.Second)
		if r.expect(""); len(r.notes) != 1 || r.status() != "" {
			r.Errorf("notes %q, status %q", r.notes, r.status())
		}
		r.runFor(50 * time.Minute)
		r.expect("unreachable", "502")
		time.Sleep(time.Minute)
		recovers("is unreachable")

		r.hub.SetToken("another-made-up-token")
		r.fails("401")
		r.fails("401")
		r.expect("unreachable", "GH_TOKEN", "gh auth login")
		r.env["GH_TOKEN"] = "another-made-up-token"
		recovers("is unreachable")

		r.answer("/runs", respond(403, text("{}"), "X-GitHub-SSO", "required"))
		r.fails("403")
		r.expect("unreachable", "single sign-on")
		r.transport = r.hub
		recovers("can be read only in part")

		r.repo.Hide(true)
		r.fails("404")
		r.expect("unreachable", "repository's name")
		if time.Sleep(time.Hour); r.status() != "" {
			r.Errorf("nobody watches, and status says %q", r.status())
		}
	})
}

// Rules: WATCH-5.4
func TestOneBranchDoesNotBlockOthers(t *testing.T) {
	simulate(t, func(r *rig) {
		r.watch("me/app", "a", "fix")
		r.answer("/branches/a", silent)
		r.repo.Run("fix", "CI", "test").End("failure")
		r.fails("does not answer")
		r.expect("failed!")
	})
}

// A laptop often has no network just before and after it sleeps.
// Rules: WATCH-5.3
func TestSleepIsNoOutage(t *testing.T) {
	simulate(t, func(r *rig) {
		r.transport = transportFunc(silent)
		r.runFor(time.Minute)
		time.Sleep(8 * time.Hour)
		r.runFor(9 * time.Minute)
		r.expect("")
		r.runFor(3 * time.Minute)
		r.expect("unreachable")
	})
}
