package unversioned

// JoinTrigger defines the trigger that puts new leases into their lines. It must do nothing while a dump is loaded,
// because that brings the rows of line itself. A dump empties the search path, which hides the table (KEY-4.6).
const JoinTrigger = `TRIGGER join_line AFTER INSERT ON lease REFERENCING NEW TABLE AS added
  WHEN (to_regclass('line') IS NOT NULL) EXECUTE FUNCTION join_line();`

const replaceJoinTrigger = "\nCREATE OR REPLACE " + JoinTrigger

// hasOldJoinTrigger returns an expression for whether the trigger lacks its condition, as in 0.8.0. It leaves out
// one that an administrator has disabled, because replacing it would enable it.
func hasOldJoinTrigger(schema string) string {
	return "EXISTS (" + findTrigger(schema, "lease", "join_line") + " AND tgqual IS NULL AND tgenabled = 'O' AND tgnewtable = 'added')"
}

// LineClashes returns an expression that lists the application's objects whose names order by key needs. It is
// empty if there are none.
func LineClashes() string {
	return "array_to_string(ARRAY(SELECT label FROM (" + findClashes(currentSchema, objectsOf(forLines)) + ") AS clash), ' and ')"
}
