package githubtest

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/itchyny/gojq"
)

// scene is a repository with one of everything, on a server whose clock the test moves.
type scene struct {
	*Server
	clock time.Time
	repo  *Repo
	run   *Run
	pull  *Pull
	names *strings.Replacer
}

func newScene() *scene {
	s := &scene{clock: time.Date(2026, 1, 5, 9, 0, 0, 0, time.UTC)}
	s.Server = New(func() time.Time { return s.clock })
	r := s.Repo("me/old")
	r.Rename("me/app")
	r.Associate("reviewer", "MEMBER")
	r.Permit("reviewer", "write")
	r.Protect("test")
	r.RequireByRule("lint")
	r.Push("fix/login", Login)
	s.repo, s.pull = r, r.Pull(r, "fix/login", Login)
	sha := r.ForcePush("fix/login", Login)
	s.pull.SetMergeable(Conflict)

	s.run = r.Run("fix/login", "CI", "lint", "test", "slow")
	s.run.Job("lint").Pass()
	s.run.End("cancelled")
	s.run.RerunFailed()
	s.run.Job("test").Fail("Run go test", "--- FAIL: TestLogin")
	s.run.Job("slow").TimeOut()
	r.Run("main", "Broken").End("startup_failure")
	r.Check(sha, "scanner", "scan").End("failure", "1 finding")
	r.Status(sha, "deploy", "pending", "")
	r.Status(sha, "deploy", "error", "no space")

	review := s.pull.Review("reviewer")
	line := review.Comment("login.go", 7, "why?")
	review.Submit("CHANGES_REQUESTED", "not yet")
	line.Reply(Login, "because")
	s.pull.Review("reviewer").Comment("login.go", 8, "unseen")
	s.pull.Review(Login)
	edited := s.pull.Comment("helper[bot]", "working")
	s.pull.Comment("", "gone")
	s.pull.Comment("stranger", "spam").Delete()
	s.clock = s.clock.Add(time.Minute)
	edited.Edit("done")

	fork := r.Fork("stranger")
	fork.Push("main", "stranger")
	merged := r.Pull(fork, "main", "stranger")
	merged.Run("CI", "test", "lint").Job("test").Fail("Run make", "no")
	merged.note("added_to_merge_queue", Login)
	merged.Dequeue(MergeQueue)
	merged.Merge()
	s.names = strings.NewReplacer("~", "repos/me/app", "SHA", sha, "RUN", fmt.Sprint(s.run.ID), "REVIEW", fmt.Sprint(review.ID),
		"LINE", fmt.Sprint(line.ID), "EDITED", fmt.Sprint(edited.ID),
		"SLOW", fmt.Sprint(s.run.Job("slow").ID), "JOB", fmt.Sprint(s.run.Job("test").ID))
	return s
}

// facts are what clients must read in the scene. Lists are queried page by page.
var facts = []struct{ path, query, want string }{
	{"user", ".login", "me"},
	{"rate_limit", ".rate.limit", "5000"},
	{"~", ".default_branch, .fork", "main false"},
	{"repos/me/old", ".full_name", "me/app"},
	{"repos/Stranger/app", ".parent.full_name", "me/app"},
	{"~/branches/fix/login", ".commit.sha", "SHA"},
	{"~/branches/main", ".protection.required_status_checks.contexts[]", "test"},
	{"~/rules/branches/main", ".[].parameters.required_status_checks[]?.context", "lint"},
	{"~/git/matching-refs/heads/fix", ".[].ref", "refs/heads/fix/login"},
	{"~/git/matching-refs/heads/unpushed", "length", "0"},
	{"~/commits/heads/fix/login", ".sha, .author.login", "SHA me"},
	{"~/collaborators/reviewer/permission", ".permission", "write"},
	{"~/pulls", `.[] | .number, .head.sha, has("mergeable")`, "1 SHA false"},
	{"repos/me/old/pulls?state=all&head=stranger:main", ".[].number", "2"},
	{"~/issues/1", ".state", "open"},
	{"~/pulls/1", ".state, .mergeable", "open false"},
	{"~/pulls/2", ".merged, .state, .mergeable == null", "true closed true"},
	{"~/pulls/1/reviews", ".[] | .author_association, .state", "MEMBER CHANGES_REQUESTED OWNER COMMENTED OWNER PENDING"},
	{"~/pulls/1/reviews/REVIEW/comments", ".[] | .path, .body", "login.go why?"},
	{"~/pulls/1/reviews/REVIEW", ".body", "not yet"},
	{"~/pulls/comments/LINE", ".body", "why?"},
	{"~/issues/comments/EDITED", ".body", "done"},
	{"~/issues/2/events", ".[] | .event, .actor.login", "added_to_merge_queue me removed_from_merge_queue " + MergeQueue},
	{"~/pulls/1/comments", `.[] | .line, has("in_reply_to_id")`, "7 false 7 true"},
	{"~/issues/1/comments", ".[] | .body, .user == null", "done false gone true"},
	{"~/issues/1/comments?since=2026-01-05T09:01:00Z", ".[].user.type", "Bot"},
	{"~/actions/runs", ".workflow_runs[] | .conclusion // .status", "in_progress startup_failure failure"},
	{"~/actions/runs?branch=main", ".workflow_runs[].head_repository.full_name", "stranger/app me/app"},
	{"~/actions/runs?head_sha=SHA", ".workflow_runs[] | .run_attempt, .pull_requests[].number", "2 1"},
	{"~/actions/runs/RUN/attempts/1", ".conclusion", "cancelled"},
	{"~/actions/runs/RUN/attempts/1/jobs", ".jobs[] | .name, .conclusion", "lint success test cancelled slow cancelled"},
	{"~/actions/runs/RUN/jobs", ".jobs[].conclusion", "success failure cancelled"},
	{"~/actions/jobs/JOB", `.steps[] | select(.conclusion == "failure").name`, "Run go test"},
	{"~/actions/workflows", ".workflows[].name", "CI Broken"},
	{"~/check-runs/SLOW/annotations", `.[].message | test("maximum execution time")`, "true false"},
	{"~/commits/SHA/check-runs", ".check_runs[].name", "scan slow test lint"},
	{"~/commits/SHA/status", ".state, .statuses[].state", "failure error"},
	{"~/commits/main/status", ".state, .total_count", "pending 0"},
}

// get sends a request with the token. Pairs of names and values set headers.
func (s *scene) get(t *testing.T, address string, header ...string) (int, http.Header, string) {
	t.Helper()
	if !strings.HasPrefix(address, "https:") {
		address = "https://example.com/api/v3/" + s.names.Replace(address)
	}
	r, w := httptest.NewRequest(http.MethodGet, address, nil), httptest.NewRecorder()
	r.Header.Set("Authorization", "Bearer "+Token)
	r.Header.Set("User-Agent", "githubtest")
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	s.ServeHTTP(w, r)
	if w.Code == http.StatusMovedPermanently {
		return s.get(t, w.Header().Get("Location"), header...)
	}
	return w.Code, w.Header(), w.Body.String()
}

func (s *scene) expect(t *testing.T, want int, address string, header ...string) http.Header {
	t.Helper()
	status, h, body := s.get(t, address, header...)
	if status != want {
		t.Fatalf("%s: got %d %.200s, want %d", address, status, body, want)
	}
	return h
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestClientsReadTheState(t *testing.T) {
	s := newScene()
	s.SetPageSize(2)
	next := regexp.MustCompile(`<([^>]+)>; rel="next"|$`)
	for _, fact := range facts {
		query, err := gojq.Parse("[" + fact.query + " | tostring] | join(\" \")")
		must(t, err)
		var pages []string
		for address := fact.path; address != ""; {
			_, header, body := s.get(t, address)
			var page any
			must(t, json.Unmarshal([]byte(body), &page))
			value, _ := query.Run(page).Next()
			pages = append(pages, fmt.Sprint(value))
			address = next.FindStringSubmatch(header.Get("Link"))[1]
		}
		if got, want := strings.Join(pages, " "), s.names.Replace(fact.want); got != want {
			t.Errorf("%s: got %s, want %s", fact.path, got, want)
		}
	}
}

func TestETagChangesExactlyWithTheBody(t *testing.T) {
	s := newScene()
	for _, step := range []struct {
		name   string
		change func()
	}{
		{"a push", func() { s.repo.Push("other", Login) }},
		{"a reviewer's association", func() { s.repo.Associate("reviewer", "NONE") }},
		{"a new trial merge", func() { s.pull.SetMergeable(Computing) }},
		{"a rerun", s.run.Rerun},
		{"closing", s.pull.Close},
		{"reopening", s.pull.Reopen},
		{"a rename", func() { s.repo.Rename("team/app") }},
	} {
		etags, bodies := map[string]string{}, map[string]string{}
		for _, fact := range facts {
			_, header, body := s.get(t, fact.path)
			etags[fact.path], bodies[fact.path] = header.Get("Etag"), body
		}
		s.clock = s.clock.Add(time.Second)
		step.change()
		for path, etag := range etags {
			status, _, _ := s.get(t, path, "If-None-Match", etag)
			if _, _, body := s.get(t, path); (body == bodies[path]) != (status == http.StatusNotModified) {
				t.Errorf("%s, %s: got %d; same body: %t", step.name, path, status, body == bodies[path])
			}
		}
	}
}

func TestRateLimitsAreCountedAndAnnounced(t *testing.T) {
	s := newScene()
	s.Spend(hourlyLimit - 2)
	s.expect(t, 304, "user", "If-None-Match", s.expect(t, 200, "user").Get("Etag"))
	s.expect(t, 200, "user")
	s.expect(t, 403, "user")
	h := s.expect(t, 403, "user")
	s.clock = s.clock.Add(time.Hour)
	if h.Get("X-RateLimit-Remaining") != "0" || h.Get("X-RateLimit-Reset") != fmt.Sprint(s.clock.Unix()) {
		t.Errorf("the limit is announced as %v", h)
	}
	s.Throttle(time.Minute)
	if got := s.expect(t, 403, "user").Get("Retry-After"); got != "60" {
		t.Errorf("Retry-After is %q", got)
	}
	s.clock = s.clock.Add(time.Minute)
	s.expect(t, 200, "user")
	if got, want := s.Counts(), (Counts{Requests: 7, Charged: 3, NotModified: 1, Early: 1}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestScriptedFailuresAndRefusalsAreServed(t *testing.T) {
	s := newScene()
	s.FailNext(1, 500)
	s.Outage(502, time.Minute)
	s.expect(t, 500, "~")
	s.expect(t, 502, "~")
	s.clock = s.clock.Add(time.Minute)
	s.repo.RefuseChecks(true)
	s.expect(t, 403, "~/commits/SHA/check-runs")
	s.repo.DeleteBranch("fix/login")
	s.expect(t, 404, "~/branches/fix/login")
	s.expect(t, 422, "~/commits/fix/login")
	etag := s.expect(t, 200, "~").Get("Etag")
	s.repo.Hide(true)
	s.expect(t, 404, "~", "If-None-Match", etag)
	s.SetToken("another")
	s.expect(t, 401, "user")
}

func TestLogsTakeNoTokenAndExpire(t *testing.T) {
	s := newScene()
	address := s.expect(t, 302, "~/actions/jobs/JOB/logs").Get("Location")
	s.expect(t, 401, address)
	response, err := (&http.Client{Transport: s}).Get(address)
	must(t, err)
	defer response.Body.Close()
	if log, _ := io.ReadAll(response.Body); !strings.Contains(string(log), "Z --- FAIL: TestLogin\n") || s.Counts().Leaks != 1 {
		t.Errorf("got %+v and the log\n%s", s.Counts(), log)
	}
	s.clock = s.clock.Add(61 * time.Second)
	s.expect(t, 403, address, "Authorization", "")
	s.run.Job("test").LoseLog(410)
	s.expect(t, 410, "~/actions/jobs/JOB/logs")
}
