package session

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/internal/lib/migration"
	"github.com/tundish-go/tundish/ports/storage"
)

// This file handles the database of an earlier release that a hook could not migrate (HOOK-10). The mail waits, and
// the hook succeeds, because some hosts discard the output of one that fails and others show every failure.

// AwaitsMigration reports whether an error says that the database of an earlier release must be migrated first.
func AwaitsMigration(err error) bool {
	_, isOldFile := errors.AsType[*migration.PendingError](err)
	return isOldFile || errors.Is(err, storage.ErrNotPrepared)
}

// MigrateInBackground starts a process that migrates the database's file, unless one was started only recently. byPrompt
// starts it even then. It returns why the earlier ones have not succeeded, or "". It never prepares a server's schema,
// because that would stop the programs on other machines.
func (r *Registry) MigrateInBackground(ctx context.Context, launch Launch, byPrompt bool) (obstacle string) {
	if r.Server || !filepath.IsAbs(r.Home) {
		return ""
	}
	log := r.Records.MigrationLog()
	stderr, before, err := log.Claim(byPrompt)
	if stderr != nil {
		defer stderr.Close()
		err = r.spawnMigration(ctx, launch, stderr)
	}
	if err != nil {
		return "it cannot be started in the background: " + err.Error()
	}
	return before.MigrationObstacle()
}

// EndBackgroundMigration records that the process of MigrateInBackground has succeeded.
func (r *Registry) EndBackgroundMigration() error { return r.Records.MigrationLog().End("") }

// SaveMigrationNote keeps the note about a migration until a person can be told.
func (r *Registry) SaveMigrationNote(note string) error { return r.Records.SaveMigrationNote(note) }

// TakeMigrationNote returns the saved note once. It returns "" if there is none.
func (r *Registry) TakeMigrationNote() string { return r.Records.TakeMigrationNote() }

// spawnMigration starts the process that migrates the database's file. log may be nil.
func (r *Registry) spawnMigration(ctx context.Context, launch Launch, log *os.File) error {
	command := slices.Concat([]string{launch.Program}, launch.Flags, []string{"--db", r.Database, "prepare", "--background"})
	return process.Spawn(context.WithoutCancel(ctx), r.Lookup, command, r.Home, log)
}

// postponeMail ends a hook whose database awaits its migration, as cause says. It has a file migrated in the
// background. If only the user can help, it tells them through the agent.
func (c *hookCall) postponeMail(ctx context.Context, cause error) error {
	r := c.registry
	if r.Records.Writable() != nil {
		// Without its files, the hook can count neither attempts nor reminders. So it fails, and makes one attempt per turn.
		if c.Event.Continues && !r.Server {
			_ = r.spawnMigration(ctx, c.Launch, nil) // cause already says how to migrate by hand
		}
		return cause
	}

	problem := cause.Error()
	if !r.Server {
		obstacle := r.MigrateInBackground(ctx, c.Launch, c.Input.Typed)
		if obstacle == "" {
			return nil
		}
		problem = obstacle + "; to try again, run " + c.Pull.Program + " check"
	}

	r.RecordHookError(&c.Hook, "hook", errors.New(problem))
	if !c.mayRemindOfMigration(ctx) {
		return nil
	}
	return c.remindOfMigration(problem)
}

// mayRemindOfMigration reports whether this hook tells the user that the mail waits. The reminder never continues a turn.
func (c *hookCall) mayRemindOfMigration(ctx context.Context) bool {
	if c.Event.Continues || c.Input.Subagent || c.Input.TakesNoText {
		return false
	}
	return c.registry.Records.ClaimMigrationReminder(ctx, rules.MigrationReminderInterval) || c.isSessionStart()
}

// remindOfMigration prints the reminder. It asks the agent not to act on it, because a migration stops older programs.
func (c *hookCall) remindOfMigration(problem string) error {
	const summary = "tundish keeps the mail, but cannot deliver it until its database is upgraded"
	if showsUserLine := c.Plugin || c.Host.Sessions.WakesByStderr; showsUserLine {
		c.Event.UserLine = summary + ": " + problem
	}

	text := summary + ". Tell the user why, and leave the upgrade to them: " + problem
	text = strings.ToValidUTF8(text[:min(len(text), c.Pull.MaxBytes-1)], "")
	_, err := c.Out.Write(c.Event.Wrap(text + "\n"))
	return err
}
