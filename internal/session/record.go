package session

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/internal/agent"
)

// Record is what is known about a session.
type Record struct {
	Name string // under which it reads mail; empty if it gets none

	key      string // names its file; empty if the host tells too little to record it
	host     string
	role     string // that it shares with others besides its own name; empty if Name is a role
	folder   string // the root of its worktree
	branch   string // on which it was closed
	headless bool
	remote   bool // its database is on a server
	start    start

	process int
	birth   string // its start time, to detect a reused id
	space   string // the namespace in which the id of the process is valid

	conversation string
	notified     string // another conversation that its waiter has found on the screen
	trace        string // see agent.Sessions
	greeted      bool   // the conversation has been told its name
	replay       bool   // mail of the conversation before is still to be repeated

	recipes  []string // whose news it gets
	watched  []string // the files that decide where git pushes
	stamp    string   // their state when routes was made
	retry    int      // Unix second at which to ask git again, after it has failed; else 0
	routes   []string // the names of its routes
	upstream Upstream // that they are for
	doubt    int      // Unix second until which the poller's news waits for a look; else 0

	worked  int64 // Unix microseconds of its last hook in a turn; 0 for none
	shown   int64 // Unix microseconds at which its conversation was last known to be on the screen
	working bool  // its last hook did not end the turn
}

// named reports whether the session has a name of its own (SES-4).
func (s *Record) named() bool { return s.role != "" }

// also returns the other subscribers whose mail the session reads.
func (s *Record) also() []string { return strings.Fields(s.role) }

// fields lists what a record's file holds, as lines of a name and a value. Each hook
// reads a record, and encoding/json would spend more time on reflection than SES-17 allows.
func (s *Record) fields() map[string]any {
	return map[string]any{
		"name": &s.Name, "key": &s.key, "host": &s.host, "role": &s.role, "folder": &s.folder, "branch": &s.branch, "headless": &s.headless,
		"process": &s.process, "birth": &s.birth, "space": &s.space,
		"conversation": &s.conversation, "notified": &s.notified, "trace": &s.trace, "replay": &s.replay,
		"recipe": &s.recipes, "watched": &s.watched, "stamp": &s.stamp, "retry": &s.retry, "route": &s.routes,
		"forge": &s.upstream.Host, "repo": &s.upstream.Repo, "pushed": &s.upstream.Branch, "doubt": &s.doubt,
		"remote": &s.remote, "given": &s.start.given, "stray": &s.start.stray,
	}
}

// head returns the first line of the file. Its length is fixed, so that a hook can overwrite it.
func (s *Record) head() []byte {
	return fmt.Appendf(nil, "%017d %5t %017d %5t\n", s.worked, s.working, s.shown, s.greeted)
}

func (s *Record) text() []byte {
	text := s.head()
	for name, field := range s.fields() {
		var values []string
		switch field := field.(type) {
		case *string:
			values = []string{*field}
		case *int:
			values = []string{strconv.Itoa(*field)}
		case *bool:
			values = []string{strconv.FormatBool(*field)}
		case *[]string:
			values = *field
		}
		for _, value := range values {
			text = fmt.Appendf(text, "%s %q\n", name, value)
		}
	}
	return text
}

// readRecord returns nil if there is no record at path. A value that cannot be read stays empty.
func readRecord(path string) *Record {
	text, _ := os.ReadFile(path)
	first, rest, _ := strings.Cut(string(text), "\n")
	head := strings.Fields(first)
	if len(head) != 4 {
		return nil
	}
	s := &Record{working: head[1] == "true", greeted: head[3] == "true"}
	s.worked, _ = strconv.ParseInt(head[0], 10, 64)
	s.shown, _ = strconv.ParseInt(head[2], 10, 64)
	fields := s.fields()
	for line := range strings.SplitSeq(rest, "\n") {
		name, quoted, _ := strings.Cut(line, " ")
		switch value, _ := strconv.Unquote(quoted); field := fields[name].(type) {
		case *string:
			*field = value
		case *int:
			*field, _ = strconv.Atoi(value)
		case *bool:
			*field = value == "true"
		case *[]string:
			*field = append(*field, value)
		}
	}
	if s.key == "" || s.Name == "" {
		return nil
	}
	return s
}

func (r *Registry) byKey(key string) *Record { return readRecord(r.path(openFolder, key)) }

func (r *Registry) idPath(host, id string) string { return r.path(idFolder, host+"-"+hash(id)) }

// byID returns the session that shows a conversation, or has shown it last.
func (r *Registry) byID(host, id string) *Record {
	if id == "" {
		return nil
	}
	return readRecord(r.idPath(host, id))
}

// link lets byID find a session by its conversation. On a system without symbolic links,
// hooks find it by its process.
func (r *Registry) link(s *Record) {
	path := r.idPath(s.host, s.conversation)
	_ = os.Remove(path)
	_ = os.Symlink(filepath.Join("..", openFolder, s.key), path)
}

// seen returns when a session last began to show a conversation, or the zero time.
func (r *Registry) seen(host, id string) time.Time {
	if info, err := os.Lstat(r.idPath(host, id)); err == nil {
		return info.ModTime()
	}
	return time.Time{}
}

// records returns the records in a folder, the one that worked last first.
func (r *Registry) records(folder string) (all []*Record) {
	entries, _ := os.ReadDir(r.path(folder, "")) // without the folder there are none
	for _, entry := range entries {
		if s := readRecord(r.path(folder, entry.Name())); s != nil && entry.Name() != ".draft" {
			all = append(all, s)
		}
	}
	slices.SortStableFunc(all, func(a, b *Record) int { return cmp.Compare(b.worked, a.worked) })
	return all
}

// living returns the records of the sessions whose hosts still run.
func (r *Registry) living() []*Record {
	return slices.DeleteFunc(r.records(openFolder), func(s *Record) bool { return !r.alive(s) })
}

func (r *Registry) save(s *Record) error {
	defer os.Remove(r.path("", sweptFile))
	return r.failed(replace(r.path(openFolder, s.key), s.text()))
}

// update changes the stored record of a session under the lock, unless it was closed.
func (r *Registry) update(ctx context.Context, s *Record, do func(context.Context, *Record) error) error {
	return r.change(ctx, func(ctx context.Context) error {
		stored := r.byKey(s.key)
		if stored == nil {
			return nil
		}
		if err := do(ctx, stored); err != nil {
			return err
		}
		*s = *stored
		return r.save(s)
	})
}

// touch stores what each hook changes, without the lock. If that fails, the next hook does it.
func (r *Registry) touch(s *Record) {
	if s.key == "" {
		return
	}
	if file, err := os.OpenFile(r.path(openFolder, s.key), os.O_WRONLY, 0); err == nil {
		_, _ = file.Write(s.head())
		_ = file.Close()
	}
}

// activity reports whether a session is in a turn, and what its host asks the user. Hooks
// alone cannot tell, because none runs when the user interrupts a turn.
func (s *Record) activity() (busy bool, dialog string) {
	host, _ := agent.Find(s.host)
	ended := !s.working && s.key != "" && s.worked >= s.shown // a new conversation may begin with a turn
	if ended || host.Sessions.Activity == nil {
		return s.working, ""
	}
	return host.Sessions.Activity(s.trace, time.Now())
}

// alive reports whether the host of a session still runs. A sandbox cannot see that process,
// and believes the record. Another container goes by the session's signs of life.
func (r *Registry) alive(s *Record) bool {
	if s.space == namespace() {
		born := birth(s.process)
		return Runs(s.process) && (born == "" || born == s.birth)
	}
	waiter, _ := readSession(r.path(waitersFolder, s.wakeable().name()))
	info, err := os.Stat(r.path(openFolder, s.key))
	return !writable(r.folder) || waiter.Waits || err == nil && time.Since(info.ModTime()) < 10*time.Minute
}

func (s *Record) wakeable() Wakeable {
	return Wakeable{Host: s.host, Subscriber: s.Name, Process: s.process, ID: s.conversation}
}
