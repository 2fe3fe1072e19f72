package unversioned

import "fmt"

// An application may keep objects of its own in the inbox's schema, under names that a later release wants.
// The objects of tundish in existing schemas have no label, so it recognizes them by their shape (PG-12.5).

// ClashRemedy is the advice for a name that the application has taken.
const ClashRemedy = "rename the other object, or move the inbox to a schema of its own"

// isOwnRoutine is a condition on a row of pg_proc with one of our names. Each optional routine either keeps its
// plans or takes our locks.
const isOwnRoutine = "('plan_cache_mode=force_generic_plan' = ANY(proconfig) OR strpos(prosrc, '" + LockClass + "') > 0) IS TRUE"

// findClashes returns a query for the application's objects that have the name of one of these. Its columns are
// name, id, and a label such as "the table public.line". A table or a sequence also needs its name for a type.
func findClashes(schema string, objects []object) string {
	rows := join(objects, ", ", func(o object) string { return fmt.Sprintf("('%s'::name, '%s', '%s')", o.name, o.kind, o.mark) })
	return `
  SELECT ours.name, id, concat('the ', type, ' ', identity) AS label
  FROM (VALUES ` + rows + `) AS ours (name, kind, mark), to_regnamespace(` + schema + `) AS namespace, LATERAL (
    SELECT tableoid, oid FROM pg_proc WHERE kind IN ('FUNCTION', 'PROCEDURE') AND proname = name AND pronamespace = namespace
      AND NOT ` + isOwnRoutine + `
    UNION ALL SELECT tableoid, oid FROM pg_type WHERE kind IN ('TABLE', 'TYPE', 'SEQUENCE') AND typname = name AND typnamespace = namespace AND typrelid = 0
    UNION ALL SELECT tableoid, oid FROM pg_class WHERE relname = name AND relnamespace = namespace AND CASE
      WHEN kind = 'INDEX' THEN (SELECT indrelid = to_regclass(` + schema + ` || '.' || mark) FROM pg_index WHERE indexrelid = oid)
      WHEN kind = 'SEQUENCE' THEN (SELECT ` + isOwnSequence + ` FROM pg_sequence WHERE seqrelid = oid)
      WHEN kind IN ('TABLE', 'TYPE') THEN ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = oid) @> string_to_array(mark, ',')::name[]
      ELSE true END IS NOT TRUE
    OFFSET 0) AS theirs (catalog, id), pg_identify_object(catalog, id, 0)`
}
