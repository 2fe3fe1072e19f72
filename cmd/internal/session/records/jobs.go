package records

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/domain/jobs"
	"github.com/tundish-go/tundish/internal/lib/atomicfile"
	"github.com/tundish-go/tundish/internal/lib/filelock"
)

// The suffixes of the files beside a conversation's list of jobs.
const (
	jobsLockSuffix  = ".lock"
	jobsDraftSuffix = ".draft"
)

// jobsPath returns the file that lists a session's jobs. It belongs to the conversation, so that one that is
// resumed learns which jobs it has lost. It is not part of the record, from which earlier releases would drop it.
func (r *Store) jobsPath(s *session.Session) string {
	if s.Conversation == "" {
		return r.path(jobsFolder, ID(s))
	}
	return r.path(jobsFolder, conversationFile(s.Host, s.Conversation))
}

// Worker returns what is known about a session's jobs.
func (r *Store) Worker(s *session.Session) jobs.Worker {
	if s.Key == "" {
		return jobs.Worker{}
	}
	return parseWorker(r.cachedText(r.jobsPath(s)))
}

func parseWorker(text string) (worker jobs.Worker) {
	if text != "" && json.Unmarshal([]byte(text), &worker) != nil {
		return jobs.Worker{} // the leases of a damaged list run out
	}
	return worker
}

// EditWorker replaces the result of Worker, unless edit fails. The list has a lock of its own, so edit may wait
// for the database without holding up other sessions. It must not take the store's lock.
//
// If the list cannot be stored, edit runs all the same, and the leases of its jobs run out.
func (r *Store) EditWorker(ctx context.Context, s *session.Session, edit func(jobs.Worker) (jobs.Worker, error)) error {
	path := r.jobsPath(s)
	_ = os.MkdirAll(filepath.Dir(path), 0o700)
	if lock, err := os.OpenFile(path+jobsLockSuffix, os.O_RDWR|os.O_CREATE, 0o600); err == nil {
		defer lock.Close()
		waiting, cancel := context.WithTimeout(ctx, lockTimeout)
		defer cancel()
		if !filelock.Await(waiting, lock) {
			return newLockedError(lock)
		}
	}

	before := readText(path)
	worker, err := edit(parseWorker(before))
	switch text := domain.JSON(worker); {
	case err != nil, text == before:
	case text == "{}":
		_ = remove(path)
	case os.WriteFile(path+jobsDraftSuffix, []byte(text), 0o600) == nil:
		_ = atomicfile.Retry(func() error { return os.Rename(path+jobsDraftSuffix, path) })
	}
	return err
}
