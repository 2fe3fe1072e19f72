package cli

import "github.com/tundish-go/tundish/internal/lib/migration"

// migrationPolicy returns env.Migration for a file that is about to be opened, and adds the note about the migration.
func (env *Env) migrationPolicy() migration.Policy {
	policy := env.Migration
	policy.Done = func(done migration.Result) {
		env.noteMigration(done.Warning().Line())
		if env.Migration.Done != nil {
			env.Migration.Done(done)
		}
	}
	return policy
}

// noteMigration prints the note that names the copy of the old file. If no person sees it, and agents use the database, it
// also saves the note for mentionMigration. A hook only saves it, because nobody reads its notes.
func (env *Env) noteMigration(note string) {
	sessions := env.Sessions()
	if isHookCall(env.Args) && sessions.SaveMigrationNote(note) == nil {
		return
	}

	env.Note("%s", note)
	if sessions.IsUsed() && !env.isSeenByPerson() {
		_ = sessions.SaveMigrationNote(note) // it is on standard error too
	}
}

// mentionMigration tells a person at a terminal of a migration that a hook or another program has made (STO-6.8).
func (env *Env) mentionMigration() {
	if env.Database == "" || !env.isSeenByPerson() {
		return
	}
	if note := env.Sessions().TakeMigrationNote(); note != "" {
		env.Note("%s", note)
	}
}

// isSeenByPerson reports whether a person reads this command's notes. An agent's shell may have a terminal too.
func (env *Env) isSeenByPerson() bool {
	return !isHookCall(env.Args) && !env.Completing() && IsTerminal(env.Stderr) && !env.IsInAgent()
}
