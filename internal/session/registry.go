package session

import (
	"context"
	"crypto/rand"
	"hash/fnv"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/tundish-go/tundish/domain"
)

// Registry knows one user's sessions on this machine that use one database. It keeps
// no state in memory, and is safe for concurrent use.
type Registry struct {
	home   string
	local  string // the path of the database, or a local path named after its server
	server bool   // other machines use the database too
	folder string
}

// Root is where registries are, below the home folder. No sandbox may write there (SES-2).
const Root = ".local/state/tundish-sessions"

// The folders of a registry.
const (
	openFolder    = "open"          // a record for each open session, by its key
	closedFolder  = "closed"        // the last record of each name that has no open session
	idFolder      = "conversations" // a link to the record for each conversation
	replayFolder  = "replay"        // mail that may have gone to a conversation off the screen
	waitersFolder = "waiters"       // see Registration
	claimsFolder  = "claims"        // items for which a session is being woken
)

// Open returns the registry of a database. It creates no file. local is the path next to
// which this machine keeps files about the database.
func Open(home, local string, server bool) *Registry {
	absolute, _ := filepath.Abs(local) // without a working directory, the database cannot be opened either
	database := filepath.Join(resolve(filepath.Dir(absolute)), filepath.Base(absolute))
	return &Registry{home: home, local: local, server: server, folder: filepath.Join(home, Root, hash(database))}
}

// resolve returns a path without symbolic links. Its end need not exist.
func resolve(path string) string {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		return target
	}
	if parent := filepath.Dir(path); parent != path {
		return filepath.Join(resolve(parent), filepath.Base(path))
	}
	return path
}

// hash makes the name of a file from any text.
func hash(text string) string {
	sum := fnv.New64a()
	_, _ = sum.Write([]byte(text)) // it never fails
	return strconv.FormatUint(sum.Sum64(), 36)
}

func (r *Registry) path(folder, name string) string { return filepath.Join(r.folder, folder, name) }

// change calls do while no other process changes the registry.
func (r *Registry) change(ctx context.Context, do func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	if r.home == "" {
		return &domain.Error{Code: domain.IO, Text: "the session cannot be recorded without a home folder", Remedy: "set HOME"}
	}
	for _, folder := range []string{openFolder, closedFolder, idFolder, replayFolder, claimsFolder} {
		if err := os.MkdirAll(r.path(folder, ""), 0o700); err != nil {
			return r.failed(err)
		}
	}
	file, err := os.OpenFile(r.path("", "lock"), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return r.failed(err)
	}
	defer file.Close()
	for !exclude(file) {
		select {
		case <-ctx.Done():
			return &domain.Error{Code: domain.Busy, Text: "another process keeps " + file.Name() + " locked", Remedy: "the next hook tries again"}
		case <-time.After(2 * time.Millisecond): // the system cannot wait for a lock with a deadline
		}
	}
	return do(ctx)
}

func (r *Registry) failed(err error) error {
	if err == nil {
		return nil
	}
	return &domain.Error{Code: domain.IO, Text: "the session cannot be recorded", Err: err, Remedy: "make " + filepath.Dir(r.folder) + " writable"}
}

// user returns a random id for this user on this machine. Login names repeat
// from machine to machine, and the name of a laptop changes with its network.
func (r *Registry) user() (string, error) {
	path := filepath.Join(filepath.Dir(r.folder), "user")
	if text, err := os.ReadFile(path); err == nil && len(text) > 0 {
		return string(text), nil
	}
	user := rand.Text()
	return user, r.failed(replace(path, []byte(user)))
}

// replace writes a file so that readers see all of the old text or all of the new one. It
// does not sync: a session does not outlive its machine.
func replace(path string, text []byte) error {
	draft := filepath.Join(filepath.Dir(path), ".draft")
	if err := os.WriteFile(draft, text, 0o600); err != nil {
		return err
	}
	return os.Rename(draft, path)
}

// older returns the files in a folder that have not changed for some time.
func (r *Registry) older(folder string, age time.Duration) (names []string) {
	entries, _ := os.ReadDir(r.path(folder, "")) // without the folder there are none
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && time.Since(info.ModTime()) > age {
			names = append(names, entry.Name())
		}
	}
	return names
}
