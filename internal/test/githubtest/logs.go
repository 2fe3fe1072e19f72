package githubtest

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"
)

// Signature is part of each log's address. That address is a secret, which no message may quote.
const Signature = "made-up-signature"

const storagePath = "/storage"

// download is what a signed address leads to.
type download struct {
	open    func() io.Reader
	expires time.Time
}

// LoseLog answers requests for the job's log with a status, such as 410. Zero brings the log back.
func (j *Job) LoseLog(status int) {
	defer j.check.repo.s.lock()()
	j.logStatus = status
}

func (q request) getLog(j *Job) answer {
	switch {
	case j.logStatus != 0:
		return refuse(j.logStatus, http.StatusText(j.logStatus))
	case j.check.conclusion == "":
		return notFound()
	}
	log := j.defaultLog()
	return q.redirectTo(func() io.Reader { return strings.NewReader(log) })
}

// emptyZip is the archive of a run's logs. GitHub's can lack jobs too, and gh then asks for each.
func emptyZip() io.Reader { return strings.NewReader("PK\x05\x06" + strings.Repeat("\x00", 18)) }

func (q request) redirectTo(open func() io.Reader) answer {
	query := fmt.Sprintf("sig=%s-%d", Signature, len(q.s.downloads))
	q.s.downloads[query] = download{open, q.s.now().Add(time.Minute)}
	origin := q.origin
	if strings.HasPrefix(q.RequestURI, "http:") { // as a proxy, the server can be a second host
		origin = "http://storage.localhost"
	}
	return plain(http.StatusFound, "").with("Location", origin+storagePath+"?"+query)
}

func (s *Server) download(r *http.Request) answer {
	d := s.downloads[r.URL.RawQuery]
	switch {
	case r.Header.Get("Authorization") != "":
		s.counts.Leaks++
		return plain(http.StatusUnauthorized, "the storage takes no token")
	case s.now().After(d.expires):
		return plain(http.StatusForbidden, "the signature is not valid")
	}
	a := plain(http.StatusOK, "").with("Content-Type", "text/plain")
	a.stream = d.open
	return a
}

// runnerError is what the runner says when a step ends with a conclusion.
func runnerError(conclusion string) string {
	switch conclusion {
	case "failure":
		return "Process completed with exit code 1."
	case "cancelled", "timed_out":
		return "The operation was canceled."
	}
	return ""
}

func (j *Job) defaultLog() string {
	var log strings.Builder
	write := func(at time.Time, text string) {
		for line := range strings.Lines(text) {
			fmt.Fprintln(&log, at.UTC().Format("2006-01-02T15:04:05.0000000Z"), strings.TrimSuffix(line, "\n"))
		}
	}
	c, command := j.check, strings.TrimPrefix(j.step, "Run ")
	log.WriteString("\ufeff")
	write(c.started, "Complete job name: "+c.name)
	write(c.started, "##[group]Run actions/checkout@v4\nwith:\n  clean: true\n##[endgroup]\nSyncing repository: "+c.repo.name)
	write(c.started, "##[group]Run "+command+"\n\x1b[36;1m"+command+"\x1b[0m\nshell: /usr/bin/bash -e {0}\n##[endgroup]")
	write(c.ended, j.output)
	if message := runnerError(c.conclusion); message != "" {
		write(c.ended, "##[error]"+message)
	}
	write(c.ended, "Post job cleanup.\n[command]/usr/bin/git version\nCleaning up orphan processes")
	return log.String()
}
