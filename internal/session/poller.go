package session

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/internal/recipes"
)

// While sessions get the news of tundish watch, one such process runs for all of them: the
// poller. It holds the lock of one file, and its last words go to another (WATCH-1).
const (
	pollerLock = "poller"
	pollerLog  = "poller.log"

	pollerRetry = 10 * time.Second // between two starts
	pollerCheck = 2 * time.Second  // how often it looks whether it is still needed
)

func (s *Record) polled() bool {
	return s.upstream.Repo != "" && slices.Contains(s.recipes, recipes.Watch)
}

// Upstreams returns the branches whose news open sessions get from tundish watch, each once.
func (r *Registry) Upstreams() (all []Upstream) {
	for _, s := range r.living() {
		if s.polled() && !slices.Contains(all, s.upstream) {
			all = append(all, s.upstream)
		}
	}
	return all
}

// Unwatch stops polling for the open sessions of a host, until a hook asks for it again.
func (r *Registry) Unwatch(ctx context.Context, host string) (err error) {
	for _, s := range r.records(openFolder) {
		if s.host == host && slices.Contains(s.recipes, recipes.Watch) {
			err = errors.Join(err, r.update(ctx, s, func(_ context.Context, s *Record) error {
				s.recipes = slices.DeleteFunc(s.recipes, func(name string) bool { return name == recipes.Watch })
				return nil
			}))
		}
	}
	return err
}

// Poller returns the poller's process id, -1 if it is in another container, or 0 if none runs.
// The poller itself must not call it: closing the file would release its lock.
func (r *Registry) Poller() int {
	file, err := os.Open(r.path("", pollerLock))
	if err != nil {
		return 0
	}
	defer file.Close()
	return holder(file)
}

// PollerError returns why the last poller has ended, or "" if it did not say.
func (r *Registry) PollerError() string {
	return strings.TrimPrefix(firstLine(r.path("", pollerLog)), "tundish: ")
}

// startPoller starts the poller if a session needs one and none runs. It does not wait for it.
func (r *Registry) startPoller(ctx context.Context, h *Hook, s *Record) {
	if h.Poll == nil || !s.polled() || r.Poller() != 0 {
		return
	}
	path := r.path("", pollerLog)
	if info, err := os.Stat(path); err == nil && time.Since(info.ModTime()).Abs() < pollerRetry {
		return
	}
	log, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return
	}
	defer log.Close()
	// The shell ends at once. So the poller is no child of a waiter, which would have to reap it.
	cmd := exec.CommandContext(ctx, "/bin/sh", append([]string{"-c", `"$0" "$@" &`}, h.Poll()...)...)
	cmd.Dir, cmd.Stderr, cmd.SysProcAttr = r.home, log, detached()
	_ = cmd.Run() // doctor says if none runs
}

// Poll makes this process the poller, and calls run with a context that ends when no session
// needs it any more. It returns at once if there is a poller already.
func (r *Registry) Poll(ctx context.Context, run func(context.Context) error) error {
	file, err := os.OpenFile(r.path("", pollerLock), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return r.failed(err)
	}
	defer file.Close()
	if ok, err := lock(file); !ok {
		return r.failed(err)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		err = run(ctx)
	}()
	for check := time.Tick(pollerCheck); len(r.Upstreams()) > 0 && inPlace(file); {
		select {
		case <-ended:
			return err
		case <-check:
		}
	}
	cancel()
	<-ended
	return r.failed(os.RemoveAll(r.path("", pollerLog))) // the next session starts one at once
}

// inPlace reports whether an open file is still the one at its path.
func inPlace(file *os.File) bool {
	own, _ := file.Stat()
	there, _ := os.Stat(file.Name())
	return os.SameFile(own, there) // false if either is nil
}
