package doctor

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/lib/atomicfile"
	"github.com/tundish-go/tundish/internal/lib/trouble"
	"github.com/tundish-go/tundish/ports/storage"
)

// checkDatabase checks that the database exists and is sound. It returns false if its content cannot be
// checked any further.
func (d *diagnosis) checkDatabase(ctx context.Context, store service.Store, in *app.Internal) bool {
	path := d.path
	if exists, err := d.deps.Database.Exists(ctx); err == nil && !exists {
		remedy := "for agents, run " + d.commandLine("init") + "; for a program, the first item makes it: " + d.commandLine("publish", "ci", `"hello"`)
		if address.Is(path) { // if another role created the tables, the owner could not use them
			remedy = "look at the name of the schema; if it is right, its owner must create it: " + address.PrepareCommand(path)
		}
		d.bad("database", "there is no database at "+address.Label(path)+" yet", remedy)
		return false
	}
	if d.noteMaintenance(store) {
		return true
	}

	found, err := in.Check(ctx)
	if err != nil {
		d.addStoreError(err)
		return false
	}
	for _, line := range found {
		d.bad("database", line, d.deps.RemedyForDamage(line))
	}
	if len(found) == 0 {
		d.good("database", address.Label(path)+" is sound")
		d.good("schema", "this version of tundish can use it")
	}

	if address.Is(path) {
		return true // it has no files here
	}
	const much = 64 << 20
	store.TrimLog() // the log stays large only if it has a reader, or maintenance has just begun
	if log, err := os.Stat(path + "-wal"); err == nil && log.Size() > much && !d.noteMaintenance(store) {
		d.bad("database", fmt.Sprintf("the log of the database has %d MiB, because a program keeps reading from it", log.Size()>>20), "end that process, then run "+d.commandLine("vacuum"))
	}

	for _, left := range atomicfile.Abandoned(path) {
		if info, err := os.Lstat(left); err == nil && info.Mode().IsRegular() && filepath.Ext(left) == ".part" {
			d.bad("database", "a killed process left a copy of the mail in "+left, "remove it with "+d.commandLine("vacuum"))
		}
	}
	return true
}

// noteMaintenance reports whether another process is doing maintenance, and adds a note about that once.
// Callers then skip the checks that would delay that process.
func (d *diagnosis) noteMaintenance(store service.Store) bool {
	if !store.Maintained() {
		return false
	}
	if !slices.ContainsFunc(d.findings, func(f Finding) bool { return f.About == "maintenance" }) {
		d.add("maintenance", settings.Note, "a vacuum, purge, delete, restore or conversion is at work", "run doctor again when it has ended")
	}
	return true
}

// addStoreError adds an error of the store as a finding. After it, later checks do not contact a server
// again.
func (d *diagnosis) addStoreError(err error) {
	about := "database"
	if address.Is(d.path) {
		d.deps.FailedServer = d.path
	}
	switch domain.CodeOf(err) {
	case domain.Unsupported:
		about = "file system"
	case domain.Denied, domain.ReadOnly:
		about = "permissions"
	case domain.Newer:
		about = "schema"
	case domain.Busy:
		about = "locks"
	}
	if session.AwaitsMigration(err) {
		about = "schema"
	}
	d.bad(about, d.deps.Sandboxed(err).Error(), "")
}

// addStoreWarnings adds the warnings of the store as findings. A file that others can read but not write is
// only a note, as in tundish check.
func (d *diagnosis) addStoreWarnings(warnings []trouble.Warning) {
	for _, w := range warnings {
		if w.Fix != "" {
			w.Remedy = "run " + w.Fix + " " + shell.Quote(w.Path)
		}
		switch {
		case w.Shared:
			d.add("file system", settings.Unknown, w.Text, w.Remedy)
		case w.DiskFull:
			d.bad("file system", w.Text, w.Remedy)
		case w.Mode != 0 && w.Mode&0o022 == 0:
			d.add("permissions", settings.Note, w.Text, w.Remedy)
		default:
			d.bad("permissions", w.Text, w.Remedy)
		}
	}
}

// checkWriteLock checks whether the write lock is free. It writes nothing.
func (d *diagnosis) checkWriteLock(ctx context.Context, store service.Store) {
	const lockWait = 2 * time.Second

	// In a sandbox, SQLite opens the file read-only but still grants the write lock, so taking the
	// lock would prove nothing. Instead, pass Sandboxed a made-up write error. If it returns a
	// different error, it has detected a sandbox.
	failedWrite := &domain.Error{Code: domain.ReadOnly}
	if !address.Is(d.path) && !errors.Is(d.deps.Sandboxed(failedWrite), failedWrite) {
		d.addStoreError(failedWrite)
		return
	}

	if d.noteMaintenance(store) {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, lockWait)
	defer cancel()
	release := errors.New("only the lock was wanted")
	err := store.Update(ctx, func(storage.Writer) error { return release })
	switch {
	case err == nil, errors.Is(err, release):
		d.good("locks", "the write lock is free")
	case (ctx.Err() != nil || domain.CodeOf(err) == domain.Busy) && d.noteMaintenance(store):
	case ctx.Err() != nil, domain.CodeOf(err) == domain.Busy:
		remedy := "which this finds: fuser " + shell.Quote(d.path)
		if address.Is(d.path) {
			remedy = "which pg_locks names"
		}
		d.bad("locks", fmt.Sprintf("another process has held the write lock for %s", lockWait), "end that process, "+remedy)
	default:
		d.addStoreError(err)
	}
}

// checkClock compares the clock with the newest item of each queue. Retention, leases and --every need a
// clock that does not go back.
func (d *diagnosis) checkClock(ctx context.Context, in *app.Internal) error {
	now := d.deps.Now()
	const earliest, slack = 1767225600, 60 // the year 2026; seconds
	if now.Unix() < earliest {
		d.bad("clock", "the clock says "+now.UTC().Format(time.DateTime)+", which is long ago", "set the clock")
		return nil
	}

	queues, err := in.Queues(ctx)
	if err != nil {
		return err
	}

	since := len(d.findings)
	for _, q := range queues {
		err := in.List(ctx, app.List{Queue: q.Queue, Limit: 1}, func(v app.ItemView) error {
			if v.CreatedAt > now.Unix()+slack {
				d.bad("clock", fmt.Sprintf("item %d is %d seconds from the future: the clock goes wrong now, or did then", v.ID, v.CreatedAt-now.Unix()), "set the clock")
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	d.goodIfNoneSince(since, "clock", "no item is from the future")
	return nil
}
