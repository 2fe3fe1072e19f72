package timeline

// Logical replication copies no sequence, so both of ours begin again on the new server. New rows would then
// overtake the copied ones, or collide with them (PG-14.4). This SQL needs the schema first in the search path.

const (
	promptSequence        = "pg_get_serial_sequence('outbox_entry', 'seq')"
	mayReadPromptSequence = "has_sequence_privilege(" + promptSequence + ", 'SELECT, USAGE')"

	// promptsAreAhead is a condition that fails unless mayReadPromptSequence holds.
	promptsAreAhead = "(SELECT max(seq) FROM outbox_entry) > COALESCE(pg_sequence_last_value(" + promptSequence + "), 0)"

	// presentStart is where the sequence caller_number would start if 0003.sql created it now.
	presentStart = "(8725724278030336 + date_part('epoch', clock_timestamp()) * 2 ^ 16)::bigint"
)

// RaiseSequences is a statement after which new rows get higher numbers than the stored ones. Usually only the
// owner may set a sequence. Any other role renumbers the prompts instead, so nobody else may be changing them, and
// leaves caller_number alone. The million is for numbers that others draw meanwhile.
const RaiseSequences = `
DO $sequences$ BEGIN
  IF has_sequence_privilege('caller_number', 'UPDATE') THEN
    PERFORM setval('caller_number', GREATEST(` + presentStart + `, nextval('caller_number')));
  END IF;
  IF has_sequence_privilege(` + promptSequence + `, 'UPDATE') AND ` + mayReadPromptSequence + ` THEN
    PERFORM setval(` + promptSequence + `, max(seq) + 1000000) FROM outbox_entry HAVING ` + promptsAreAhead + `;
  ELSE` + renumberPrompts + `
  END IF;
END $sequences$;`

// renumberPrompts needs no right on the sequence. It gives the newest prompt the next number. Unless that is
// higher, it undoes this, and inserts all prompts again in their order.
const renumberPrompts = `
    DECLARE _highest bigint := (SELECT max(seq) FROM outbox_entry); _next bigint;
    BEGIN
      UPDATE outbox_entry SET seq = DEFAULT WHERE seq = _highest RETURNING seq INTO _next;
      IF _next < _highest THEN RAISE unique_violation; END IF;
    EXCEPTION WHEN unique_violation THEN
      WITH copied AS (DELETE FROM outbox_entry RETURNING *)
      INSERT INTO outbox_entry OVERRIDING USER VALUE SELECT * FROM copied ORDER BY seq;
    END;`

// LaggingSequences selects the names of the sequences that are behind their tables, as far as the role may read
// them. An older release made a message's number above presentStart from a transaction's id.
const LaggingSequences = `
SELECT ` + promptSequence + ` WHERE CASE WHEN ` + mayReadPromptSequence + ` THEN ` + promptsAreAhead + ` END
UNION ALL
SELECT quote_ident(current_schema()) || '.caller_number'
WHERE (SELECT max(number) FROM scheduled WHERE number <= (SELECT ` + presentStart + `)) > (
  SELECT COALESCE(pg_sequence_last_value(seqrelid), seqstart - 1) FROM pg_sequence
  WHERE seqrelid = 'caller_number'::regclass AND has_sequence_privilege(seqrelid, 'SELECT, USAGE'))`
