package giteatest

import (
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"strings"
)

// These are values for the events of [Server.NewRepo].
const (
	OnPush    = "push: {branches-ignore: [main]}"
	OnAnyPush = "push: {}"
)

// The action checkout would come from another machine.
const workflow = `name: CI
on: {%s}
jobs:
  test:
    runs-on: here
    steps:
      - name: Check out
        run: git init -q -b main && git fetch -q $GITHUB_SERVER_URL/$GITHUB_REPOSITORY $GITHUB_SHA && git reset -q --hard FETCH_HEAD
      - name: Run tests
        run: sh test.sh
`

// The socket is named so that the runner looks for no Docker.
const runnerSettings = `runner: {labels: ["here:host"], fetch_interval: 200ms, state_report_interval: 1s}
cache: {enabled: false}
container: {docker_host: "unix://%s/absent.sock"}
`

// AwaitJob waits until the job of a commit has a state, such as "pending". It returns the path of the run's page.
func (r *Repo) AwaitJob(commit, state string) (page string) {
	r.t.Helper()
	until(r.t, "the job's state is "+state, func() bool {
		var combined struct {
			Statuses []struct {
				Status string
				Target string `json:"target_url"`
			}
		}
		r.Do(Admin, http.MethodGet, "/commits/"+commit+"/status", nil, &combined)
		for _, status := range combined.Statuses {
			if run, _, isJob := strings.Cut(status.Target, "/jobs/"); isJob && status.Status == state {
				page = run
			}
		}
		return page != ""
	})
	return page
}

// RunJob lets the runner do the next job, and returns when that has ended.
func (r *Repo) RunJob() {
	r.t.Helper()
	r.StartJob()()
}

// StartJob starts the runner for the next job. The function that it returns waits for the end of that.
func (r *Repo) StartJob() (wait func()) {
	r.t.Helper()
	if r.runnerFolder == "" {
		r.runnerFolder = filepath.Join(r.Folder, "runners", r.Name)
		must(r.t, os.MkdirAll(r.runnerFolder, 0o700))
		must(r.t, os.WriteFile(filepath.Join(r.runnerFolder, "runner.yml"), fmt.Appendf(nil, runnerSettings, r.runnerFolder), 0o600))
		var registration struct{ Token string }
		r.Do(Admin, http.MethodPost, "/actions/runners/registration-token", nil, &registration)
		start(r.t, r.runnerFolder, "runner", "--config", "runner.yml", "register", "--no-interactive", "--instance", r.URL, "--name", "one", "--token", registration.Token)()
	}
	return start(r.t, r.runnerFolder, "runner", "--config", "runner.yml", "daemon", "--once")
}

// AwaitRunner waits until the runner has taken the newest job.
func (r *Repo) AwaitRunner() {
	r.t.Helper()
	until(r.t, "the job runs", func() bool {
		var running struct{ Jobs []Object }
		r.Do(Admin, http.MethodGet, "/actions/jobs?status=in_progress", nil, &running)
		return len(running.Jobs) > 0
	})
}

// Press presses "rerun", "cancel" or "approve" on the page of a run, as Admin. The API has no calls for those.
func (r *Repo) Press(page, button string) {
	r.t.Helper()
	jar, err := cookiejar.New(nil)
	must(r.t, err)
	browser, header := &http.Client{Jar: jar}, http.Header{"Content-Type": {"application/x-www-form-urlencoded"}}
	form := url.Values{"user_name": {Admin}, "password": {password}}
	_, err = send(r.t, browser, http.MethodPost, r.URL+"/user/login", header.Clone(), []byte(form.Encode()))
	must(r.t, err)

	address, err := url.Parse(r.URL)
	must(r.t, err)
	for _, cookie := range jar.Cookies(address) {
		if cookie.Name == "_csrf" {
			header.Set("X-Csrf-Token", cookie.Value)
		}
	}
	_, err = send(r.t, browser, http.MethodPost, r.URL+page+"/"+button, header, nil)
	must(r.t, err)
}
