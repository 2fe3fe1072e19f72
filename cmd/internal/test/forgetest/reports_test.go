package forgetest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/tundish-go/tundish/cmd/internal/builds/gitea"
	"github.com/tundish-go/tundish/cmd/internal/builds/github"
	"github.com/tundish-go/tundish/cmd/internal/builds/gitlab"
	"github.com/tundish-go/tundish/cmd/internal/builds/poller"
	"github.com/tundish-go/tundish/cmd/internal/builds/recording"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forges"
	"github.com/tundish-go/tundish/internal/test/githubtest"
	"github.com/tundish-go/tundish/internal/test/short"
)

// record returns the file of a recorded poll, and checks that the poll has changed nothing.
func (r *rig) record() (file []byte) {
	stored := func() string {
		states, err := r.builds.Inbox.States(r.Context(), "")
		return fmt.Sprint(domain.JSON(states), r.items(), err)
	}
	before, watch := stored(), r.watch()
	watch.Recorded = func(poll recording.Poll) { file = append(file, poll.Encode()...) }
	if err := r.run(watch); len(file) == 0 || stored() != before {
		r.Fatalf("the recording is empty, or has changed the inbox; its error is %v", err)
	}
	return file
}

// replayReport checks that each poll in a file of tundish watch --record still comes to its conclusion.
func replayReport(t *testing.T, file []byte) {
	polls, err := recording.Decode(file)
	if err != nil || len(polls) == 0 {
		t.Fatalf("the file has %d polls, and the error %v", len(polls), err)
	}
	for _, want := range polls {
		p := &place{server: want.Start.Server, entry: forges.Entry{Kind: want.Start.Forge, API: want.Start.API}, token: "the-token-is-not-recorded"}
		r := newRig(t, p)
		p.transport = answersOf(t, want, r.servers().Server(p.server).API)
		switch want.Start.Forge {
		case forges.GitHub:
			p.open = github.OpenWith
		case forges.GitLab:
			p.open = gitlab.OpenWith
		case forges.Gitea:
			p.open = gitea.OpenWith
		}
		replayed, err := poller.Replay(t.Context(), r.watch(), r.openForge, want.Start)
		r.must(err)
		got := replayed.Conclusion
		if got.Verdict.Says = nil; got.Error != "" && want.Conclusion.Error != "" { // its words may change
			got.Error = want.Conclusion.Error
		}
		if domain.JSON(got) != domain.JSON(want.Conclusion) {
			t.Errorf("the replay concludes\n%s, but the file has\n%s\nA key may be missing in the adapter's recordedFields.", domain.JSON(got), domain.JSON(want.Conclusion))
		}
	}
}

// answersOf returns a server that gives the answers of a recording. A log, and an answer of which only the shape is
// known, become a line of text.
func answersOf(t *testing.T, poll recording.Poll, api string) transportFunc {
	return func(req *http.Request) (*http.Response, error) {
		i := slices.IndexFunc(poll.Answers, func(a recording.Answer) bool { return api+"/"+a.Path == req.URL.String() })
		if i < 0 || poll.Answers[i].Status == 0 {
			t.Logf("the file has no answer for %s", req.URL)
			return nil, io.EOF
		}
		found, header := poll.Answers[i], http.Header{}
		if found.HasNext {
			header.Set("Link", `<>; rel="next"`)
		}
		body := cmp.Or(string(found.JSON), "error: "+recording.Placeholder)
		return &http.Response{StatusCode: found.Status, Header: header, Body: io.NopCloser(strings.NewReader(body))}, nil
	}
}

// To turn a user's report into a test, put its file into testdata/reports, and correct its conclusion.
//
// Rules: WATCH-2.6
func TestReportsComeToTheirConclusions(t *testing.T) {
	names, _ := filepath.Glob(filepath.Join("testdata", "reports", "*"))
	if len(names) == 0 {
		t.Fatal("there is no report")
	}
	for _, name := range names {
		file, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		t.Run(filepath.Base(name), func(t *testing.T) { synctest.Test(t, func(t *testing.T) { replayReport(t, file) }) })
	}
}

const secret = "hunter2"

// withSecrets returns a server that puts a secret wherever a real one could have it.
func withSecrets(server http.RoundTripper) transportFunc {
	return func(req *http.Request) (*http.Response, error) {
		resp, err := server.RoundTrip(req)
		if err != nil {
			return nil, err
		}
		defer resp.Body.Close()
		body, err := io.ReadAll(resp.Body)
		var value any
		if json.Unmarshal(body, &value) == nil {
			plantSecrets(value)
			body = []byte(domain.JSON(value))
		} else {
			body = bytes.ReplaceAll(body, []byte(cause), []byte(cause+" "+secret))
		}
		resp.Header.Set("ETag", secret)
		resp.Header.Set("Set-Cookie", secret)
		resp.Body = io.NopCloser(bytes.NewReader(body))
		return resp, err
	}
}

func plantSecrets(value any) {
	switch value := value.(type) {
	case []any:
		for _, entry := range value {
			plantSecrets(entry)
		}
	case map[string]any:
		for key, field := range value {
			switch text, _ := field.(string); {
			case text == "", value["system"] == true:
				plantSecrets(field)
			case strings.HasSuffix(key, "url") && !strings.Contains(text, "runs/"):
				value[key] = text + "/" + secret + "?signature=" + secret
			case slices.Contains([]string{"body", "title", "message", "summary"}, key), key == "description" && !strings.HasPrefix(text, "Blocked"):
				value[key] = text + " " + secret
			}
		}
		value["runners_token"], value["email"], value[secret] = secret, "ann@example.org", map[string]any{"name": secret}
		if value["login"] != nil || value["username"] != nil {
			value["name"], value["full_name"] = secret, secret
		}
	}
}

// recordAndReplay records a poll, checks the file, and returns it.
func (r *rig) recordAndReplay() string {
	file := r.record()
	for _, barred := range []string{secret, r.token, githubtest.Signature, "@", "login_test.go", "It leaks", "Close the file", unsaid} {
		if at := bytes.Index(file, []byte(barred)); at >= 0 {
			r.Errorf("%q is in the file, after %s", barred, file[max(0, at-200):at])
		}
	}
	replayReport(r.T, file)
	return string(file)
}

// Rules: WATCH-2.6
func TestRecordingOfEachStepHasNoSecretAndCanBeReplayed(t *testing.T) {
	short.Skip(t)
	for forge, in := range map[string]theatre{"github": simulated(onGitHub), "gitlab": simulated(onGitLab), "gitea": replay} {
		all := maps.Clone(scenes)
		if forge == "gitea" {
			maps.Copy(all, giteaScenes)
			delete(all, "renames") // without its cache, a poll asks what the real server was never asked
		}
		for name, steps := range all {
			t.Run(forge+"/"+name, func(t *testing.T) {
				in(t, name, func(t *testing.T, p *place) {
					r := newRig(t, p)
					r.transport = withSecrets(r.transport)
					for _, r.step = range steps {
						r.begin(r.step)
						r.pass(every + r.step.lasts)
						r.recordAndReplay()
						r.poll()
					}
					r.recordAndReplay()
				})
			})
		}
	}
}

// Rules: WATCH-2.6
func TestRecordingKeepsWhatLogsAndDescriptionsMean(t *testing.T) {
	simulated(onGitHub)(t, "", func(t *testing.T, p *place) {
		r, repo := newRig(t, p), p.transport.(*githubtest.Server).Repo(p.repo)
		fail := func(branch, output string) {
			repo.Push(branch, "me")
			repo.Run(branch, "CI", "test").Job("test").Fail("Run login "+secret, output)
		}
		expect := func(parts ...string) {
			t.Helper()
			file := r.recordAndReplay()
			for _, part := range parts {
				if !strings.Contains(file, part) {
					t.Errorf("%s is missing in %s", part, file)
				}
			}
			_ = r.run(r.watch()) // the last step makes it fail
		}
		fail("main", failed)
		fail(branch, failed)
		expect(`"comparisons":[{"match":3}]`, `"failed_on_base":["CI / test"]`)
		fail(branch, failed)
		expect(`"comparisons":[{"repeat":true}]`, `"lines":[0]`)
		fail(branch, "--- FAIL: TestOther "+secret)
		expect(`"comparisons":[{"match":1}]`, `"failed":["CI / test"]`)

		repo.Status(repo.Push(branch, "me"), "CLA of ann@example.org", "pending", "It is not signed; "+secret)
		repo.Run(branch, "CI", "test").Job("test").TimeOut()
		expect(`"waiting":["CLA of address-1"]`, "[text] not signed", "maximum execution time")

		server := r.transport
		r.transport = transportFunc(func(req *http.Request) (*http.Response, error) {
			if !strings.HasSuffix(req.URL.Path, "/status") {
				return server.RoundTrip(req)
			}
			return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(`[{"id":1,"name":"` + secret + `","` + secret + `":0}]`))}, nil
		})
		expect(`"shape":[{"id":"number","name":"string"}]`, `"unread":true`)
	})
}

// The stored state of such a merge has an excerpt of a log.
//
// Rules: WATCH-2.6
func TestRecordingOfABrokenMergeHasNoLog(t *testing.T) {
	simulated(onGitHub)(t, "", func(t *testing.T, p *place) {
		r, repo := newRig(t, p), p.transport.(*githubtest.Server).Repo(p.repo)
		r.take(unreviewed)
		r.begin(step{do: stage.merge})
		repo.Run("main", "CI", "test").Job("test").Fail("Run tests", failed)
		r.poll()
		if file := r.recordAndReplay(); !strings.Contains(file, `"excerpt":"[text]"`) {
			t.Errorf("the file is %s", file)
		}
	})
}
