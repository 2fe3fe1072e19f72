package forgetest

import (
	"fmt"
	"io"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/waiting"
	"github.com/tundish-go/tundish/internal/test/short"
)

// fragileScenes have two steps each. The requests of the second are broken in turn.
var fragileScenes = map[string]scene{
	"failure-with-review": {
		{do: func(s stage) { s.push(); s.open() }, checks: "pending", waits: "checks: running"},
		{do: func(s stage) { objection(s); s.fail(failed) }, mail: "failed! review!", checks: "failed", waits: "agent: failed"},
	},
	"pass-with-objection": {
		{do: func(s stage) { s.push(); s.open(); s.approve() }, checks: "pending", waits: "checks: running"},
		{do: func(s stage) { s.pass(); objection(s) }, mail: "review!", checks: "passed", waits: "agent: changes requested"},
	},
}

func objection(s stage) { s.requestChanges("It leaks.", "Close the file.") }

func TestFailureAndReviewArriveInOnePoll(t *testing.T) {
	t.Run("github", func(t *testing.T) { playAll(t, fragileScenes, simulated(onGitHub)) })
	t.Run("gitlab", func(t *testing.T) { playAll(t, fragileScenes, simulated(onGitLab)) })
	t.Run("gitea", func(t *testing.T) { playAll(t, fragileScenes, giteaTheatre(t)) })
}

// fault replaces the answer for one path.
type fault struct {
	path   string
	status int
	body   string
}

func (f fault) is(pattern string) bool { return regexp.MustCompile(pattern).MatchString(f.path) }

// These match the requests without which nobody can know of a thing.
const (
	showsHead    = `/branches/` + branch + `$`
	showsFailure = showsHead + `|^/repos/.*/actions/runs$|/projects/\d+/pipelines$|^/api/v1/.*/status$`
	showsReview  = showsHead + `|^/repos/.*/pulls$|/reviews$|/discussions$`
	showsAccess  = `/members/|/users/|/assignees$`
	showsLog     = `/logs$|/trace$`
)

type transportFunc func(*http.Request) (*http.Response, error)

func (f transportFunc) RoundTrip(req *http.Request) (*http.Response, error) { return f(req) }

// pollWith polls once with a fault. It returns the paths that were requested, and all that the person is told.
func (r *rig) pollWith(f fault) (paths []string, told string) {
	server := r.transport
	defer func() { r.transport = server }()
	r.transport = transportFunc(func(req *http.Request) (*http.Response, error) {
		if req.Header.Get("Authorization") != "" && !slices.Contains(paths, req.URL.Path) {
			paths = append(paths, req.URL.Path)
		}
		if req.URL.Path != f.path {
			return server.RoundTrip(req)
		}
		return &http.Response{StatusCode: f.status, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(f.body))}, nil
	})
	r.notes = ""
	r.pass(every)
	if err := r.run(r.watch()); err != nil {
		r.note("%v", err)
	}
	return paths, r.notes
}

// texts returns the text of all mail of a kind.
func (r *rig) texts(kind string, mustWake bool) (text string) {
	for _, m := range r.items() {
		if m.Kind == kind && (m.Wake || !mustWake) {
			text += m.Text + "\n"
		}
	}
	return text
}

// Rules: WATCH-5.8, WATCH-8.8, WATCH-5.16
func TestBrokenRequestWithholdsOnlyItsOwnNews(t *testing.T) {
	short.Skip(t)
	for forge, in := range map[string]theatre{"github": simulated(onGitHub), "gitlab": simulated(onGitLab), "gitea": replay} {
		for name, steps := range fragileScenes {
			atSecondStep := func(t *testing.T, play func(*rig)) {
				in(t, name, func(t *testing.T, p *place) {
					r := newRig(t, p)
					r.take(steps[0])
					r.step = steps[1]
					r.begin(r.step)
					play(r)
				})
			}
			var paths []string
			atSecondStep(t, func(r *rig) { paths, _ = r.pollWith(fault{}) })
			for _, path := range paths {
				for _, f := range []fault{{path, 403, `{}`}, {path, 404, `{}`}, {path, 500, `{}`}, {path, 200, `{"data":{}}`}, {path, 200, `[[1]]`}} {
					// Such a 404 is how a server says that the branch was deleted, or that somebody is no member.
					if isValidAnswer := f.status == 404 && f.is(showsHead+`|/members/`) || f.status == 200 && f.is(showsLog); !isValidAnswer {
						t.Run(fmt.Sprint(forge, " ", name, " ", f), func(t *testing.T) { atSecondStep(t, func(r *rig) { r.survives(f) }) })
					}
				}
			}
		}
	}
}

// survives checks a poll with a fault, the polls after its end, and its return.
func (r *rig) survives(f fault) {
	hasFailed := r.step.checks == "failed"
	_, told := r.pollWith(f)
	name := path.Base(f.path)
	if f.is(showsLog) {
		name = "the log of"
	} else if f.is(`/check-runs$`) && f.status == http.StatusForbidden {
		name = "may not read the checks"
	}
	if !strings.Contains(told, name) {
		r.Errorf("the trouble is not named in %q", told)
	}
	if hasFailed && r.texts("failed", true) == "" && !f.is(showsFailure) {
		r.Error("the failure is withheld")
	}
	if r.texts("review", !f.is(showsAccess)) == "" && !f.is(showsReview) {
		r.Error("the review is withheld")
	}
	if f.is(showsAccess) && strings.Contains(r.texts("review", false), "It leaks.") {
		r.Error("an unknown author is quoted")
	}
	r.checkNothingLooksSafe(f)
	r.pollWith(f)

	r.pass(time.Hour) // some refusals are remembered for so long
	r.pollWith(fault{})
	reviews, failures := r.texts("review", true), r.texts("failed", true)
	if strings.Count(reviews, "It leaks.") != 1 || strings.Count(reviews, "Close the file.") != 1 || hasFailed != (failures != "") {
		r.Errorf("after the fault, the mail is: %s%s", reviews, failures)
	}
	if facts := r.facts(); facts.Checks != r.step.checks || waiting.For(facts).For != waiting.Agent {
		r.Errorf("after the fault, the checks are %q and the wait is %+v", facts.Checks, waiting.For(facts))
	}

	news := func() []item {
		return slices.DeleteFunc(r.items(), func(m item) bool { return m.Kind == "unreachable" })
	}
	before := news()
	r.pollWith(f)
	r.checkNothingLooksSafe(f)
	if r.pollWith(fault{}); !slices.EqualFunc(before, news(), func(a, b item) bool { return a.id == b.id }) {
		r.Errorf("the second fault has changed the mail from %v to %v", before, news())
	}
}

func (r *rig) checkNothingLooksSafe(f fault) {
	facts := r.facts()
	wait := waiting.For(facts)
	isAsBefore := f.is(showsHead) && wait.For == waiting.Checks
	looksGreen := facts.Verdict.LooksClean() || facts.Checks == ""
	isUntoldObjection := wait.For == waiting.User && wait.Reason == waiting.ChangesRequested && r.texts("review", true) == ""
	isTrue := wait.For == waiting.Agent || isUntoldObjection
	if r.step.checks == "failed" && looksGreen || !isTrue && wait.For != waiting.Unknown && !isAsBefore {
		r.Errorf("the checks are %q, and it waits for %s: %s", facts.Checks, wait.For, wait.Reason)
	}
}
