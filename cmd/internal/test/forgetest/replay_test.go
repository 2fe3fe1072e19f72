package forgetest

import (
	"bytes"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/builds/gitea"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forges"
	"github.com/tundish-go/tundish/internal/test/giteatest"
)

// recordedURL replaces the server's address in a recording.
const recordedURL = "http://127.0.0.1:3000"

// answer is a line of a recording. It holds from its step until a later line has the same path.
type answer struct {
	Step     int             `json:"step"`
	Path     string          `json:"path"`
	Status   int             `json:"status"`
	Location string          `json:"location,omitempty"`
	JSON     json.RawMessage `json:"json,omitempty"`
	Text     string          `json:"text,omitempty"`
}

// tape has Gitea's answers in one scene. Its file begins with the time at which the scene began.
type tape struct {
	t       *testing.T
	began   time.Time
	answers []answer
	step    int
	server  *giteatest.Server // nil in a replay
}

func recordingFile(scene string) string { return filepath.Join("testdata", "gitea", scene+".ndjson") }

// giteaTheatre returns the real server if that is installed, and otherwise its recordings.
func giteaTheatre(t *testing.T) theatre {
	if !giteatest.IsInstalled() {
		return replay
	}
	server := giteatest.Start(t)
	return func(t *testing.T, scene string, play func(*testing.T, *place)) {
		r, skipped := &tape{t: t, began: time.Now(), server: server}, time.Duration(0)
		p, act := r.place(scene, server.URL, server.ReadToken), on(newGiteaStage(t, server, scene))
		p.begin = func(next step) { r.step++; act(next) }
		p.now, p.pass = func() time.Time { return time.Now().Add(skipped) }, func(d time.Duration) { skipped += d }
		if play(t, p); os.Getenv("TUNDISH_FORGES_RECORD") != "" {
			r.save(recordingFile(scene))
		}
	}
}

func replay(t *testing.T, scene string, play func(*testing.T, *place)) {
	synctest.Test(t, func(t *testing.T) {
		r := &tape{t: t}
		r.load(recordingFile(scene))
		time.Sleep(time.Until(r.began))
		p := r.place(scene, recordedURL, "the-token-is-not-recorded")
		p.begin, p.now, p.pass = func(step) { r.step++ }, time.Now, time.Sleep
		play(t, p)
	})
}

func (r *tape) place(scene, address, token string) *place {
	return &place{
		server: "127.0.0.1", repo: giteaRepo(scene), token: token, entry: forges.Entry{Kind: forges.Gitea, API: address + "/api/v1"},
		open: gitea.OpenWith, transport: r,
	}
}

// current returns the answer that holds for a path.
func (r *tape) current(path string) (last answer) {
	for _, a := range r.answers {
		if a.Path == path && a.Step <= r.step {
			last = a
		}
	}
	return last
}

// RoundTrip implements http.RoundTripper.
func (r *tape) RoundTrip(req *http.Request) (*http.Response, error) {
	path := strings.TrimPrefix(req.URL.RequestURI(), "/api/v1/")
	if r.server != nil {
		return r.forward(req, path)
	}
	a := r.current(path)
	if a.Status == 0 {
		r.t.Fatalf("no answer for %s is recorded; run make forges RECORD=1", path)
	}
	return &http.Response{StatusCode: a.Status, Header: http.Header{"Location": {a.Location}}, Body: io.NopCloser(strings.NewReader(string(a.JSON) + a.Text))}, nil
}

// forward asks the real server, and notes the answer if it is new.
func (r *tape) forward(req *http.Request, path string) (*http.Response, error) {
	resp, err := http.DefaultTransport.RoundTrip(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	resp.Body = io.NopCloser(bytes.NewReader(body))

	known := r.current(path)
	a := answer{Step: known.Step, Path: path, Status: resp.StatusCode, Location: resp.Header.Get("Location")}
	text := strings.NewReplacer(r.server.URL, recordedURL, r.server.Folder, "/gitea").Replace(string(body))
	var value any
	if json.Unmarshal([]byte(text), &value) == nil {
		a.JSON = json.RawMessage(domain.JSON(shorten(value)))
	} else {
		a.Text = text
	}
	if domain.JSON(a) != domain.JSON(known) {
		a.Step = r.step
		r.answers = append(r.answers, a)
	}
	return resp, err
}

// shorten leaves only the name and the id of each account, and of each repository within another object. They would
// be nine tenths of a recording.
func shorten(value any) any {
	switch value := value.(type) {
	case []any:
		for _, entry := range value {
			shorten(entry)
		}
	case map[string]any:
		keep := func(object map[string]any, keys ...string) {
			maps.DeleteFunc(object, func(key string, _ any) bool { return !slices.Contains(keys, key) })
		}
		if value["login"] != nil {
			keep(value, "id", "login")
		}
		for _, field := range value {
			if inner, _ := field.(map[string]any); inner["clone_url"] != nil {
				keep(inner, "id", "full_name")
			}
			shorten(field)
		}
	}
	return value
}

func (r *tape) save(file string) {
	text := domain.JSON(r.began.UTC().Truncate(time.Second)) + "\n"
	for _, a := range r.answers {
		text += domain.JSON(a) + "\n"
	}
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		r.t.Fatal(err)
	}
}

func (r *tape) load(file string) {
	text, err := os.ReadFile(file)
	lines := json.NewDecoder(bytes.NewReader(text))
	if err == nil {
		err = lines.Decode(&r.began)
	}
	for err == nil && lines.More() {
		r.answers = append(r.answers, answer{})
		err = lines.Decode(&r.answers[len(r.answers)-1])
	}
	if err != nil {
		r.t.Fatalf("%v; run make forges RECORD=1", err)
	}
}
