package cli

import "github.com/tundish-go/tundish/internal/lib/migration"

// migrationPolicy returns env.Migration for a file that is about to be opened. After a migration, a note says where
// the copy of the old file is. If no person sees that note, it is also saved for mentionMigration.
func (env *Env) migrationPolicy() migration.Policy {
	policy := env.Migration
	policy.Done = func(done migration.Result) {
		note := done.Warning().Line()
		env.Note("%s", note)
		if !env.isSeenByPerson() {
			env.Sessions().Records.SaveMigrationNote(note)
		}
		if env.Migration.Done != nil {
			env.Migration.Done(done)
		}
	}
	return policy
}

// mentionMigration tells a person at a terminal of a migration that a hook or another program has made (STO-6.15).
func (env *Env) mentionMigration() {
	if env.Database == "" || !env.isSeenByPerson() {
		return
	}
	if note := env.Sessions().Records.TakeMigrationNote(); note != "" {
		env.Note("%s", note)
	}
}

// isSeenByPerson reports whether a person reads this command's notes. An agent's shell may have a terminal too.
func (env *Env) isSeenByPerson() bool {
	return !isHookCall(env.Args) && !env.Completing() && IsTerminal(env.Stderr) && !env.IsInAgent()
}
