-- Gives the outbox's facts columns of their own. Earlier releases kept them in sentences, and in dedupe records whose
-- client_message_id began with a tab.
--
-- outbox_entry is rebuilt, so that the new columns precede the model and the text. SQLite would otherwise have to walk
-- through a whole prompt to reach them. The rows are converted in a copy, which also holds on to the table's sequence.
CREATE TABLE tundish_old_entry AS
SELECT *, NULL AS turn_wait_ms, 0 AS same_text_sent, '' AS receiver FROM outbox_entry;
UPDATE sqlite_sequence SET name = 'tundish_old_entry' WHERE name = 'outbox_entry';
DROP TABLE outbox_entry;

-- A receiver was a dedupe record whose digest held the attempt's number and the hash.
UPDATE tundish_old_entry AS e SET receiver = substr(d.digest, instr(d.digest, ' ') + 1)
FROM outbox_dedupe AS d
WHERE (d.workspace, d.session, d.client_message_id) = (e.workspace, e.session, char(9) || 'receiver ' || e.id)
  AND instr(d.digest, e.attempt_no || ' ') = 1;

-- The send of an equal text was a sentence before the last error, from which a semicolon and a space separated it.
UPDATE tundish_old_entry SET
  same_text_sent = 1,
  last_error = substr(last_error, length(note) + 3),
  parked_error = iif(instr(parked_error, note) = 1, substr(parked_error, length(note) + 3), parked_error)
FROM (SELECT 'another prompt with the same text was sent, so finding the text proves nothing' AS note)
WHERE instr(last_error, note) = 1;

-- A wait for a turn was a sentence in the reason, and its start was a dedupe record, which 0.11.0 did not store.
-- A long wait was a sentence in the last error. It is now a wait that began an hour before next_ms.
UPDATE tundish_old_entry AS e SET
  turn_wait_ms = CASE WHEN next_ms > 0 AND (status = 'parked' OR status = 'pending' AND reason = in_turn) THEN min(
    next_ms - iif(last_error = long_turn, 3600000, 0),
    coalesce((SELECT d.accepted_ms FROM outbox_dedupe AS d
      WHERE (d.workspace, d.session, d.client_message_id) = (e.workspace, e.session, char(9) || 'turn ' || e.id)
        AND d.digest = 'after attempt ' || e.attempt_no), next_ms)) END,
  reason = iif(status <> 'parked' AND reason = in_turn, '', reason),
  last_error = iif(last_error = long_turn, '', last_error),
  parked_error = iif(parked_error = long_turn, '', parked_error)
FROM (SELECT 'the agent has not finished its turn' AS in_turn, 'the agent''s turn has lasted at least an hour' AS long_turn)
WHERE status <> 'parked' AND reason = in_turn OR last_error = long_turn;

DELETE FROM outbox_dedupe WHERE substr(client_message_id, 1, 1) = char(9);

-- These columns are new. For the others and the indexes, see 0003_outbox.sql.
--   turn_wait_ms    when the prompt began to wait for its agent's turn to end; NULL if it does not wait
--   same_text_sent  1 if a prompt with the same text was sent while this one was unresolved
--   receiver        a hash of the last send's receiver; empty if that is unknown
CREATE TABLE outbox_entry (
  seq INTEGER PRIMARY KEY AUTOINCREMENT,
  id TEXT NOT NULL UNIQUE,
  workspace TEXT NOT NULL,
  session TEXT NOT NULL,
  status TEXT NOT NULL,
  version INTEGER NOT NULL,
  send_token TEXT NOT NULL,
  attempts INTEGER NOT NULL,
  attempt_no INTEGER NOT NULL,
  failed_no INTEGER NOT NULL,
  attempt_start_ms INTEGER NOT NULL,
  verify_attempts INTEGER NOT NULL,
  transient_fails INTEGER NOT NULL,
  next_ms INTEGER NOT NULL,
  accepted_ms INTEGER NOT NULL,
  prior_since_ms INTEGER NOT NULL,
  unknown INTEGER NOT NULL,
  deliverer TEXT NOT NULL,
  peer_id TEXT NOT NULL,
  reason TEXT NOT NULL,
  last_error TEXT NOT NULL,
  parked_from TEXT NOT NULL,
  parked_error TEXT NOT NULL,
  client_message_id TEXT NOT NULL,
  user_id TEXT NOT NULL,
  waits INTEGER NOT NULL,
  turn_wait_ms INTEGER,
  same_text_sent INTEGER NOT NULL,
  receiver TEXT NOT NULL,
  model TEXT NOT NULL,
  text TEXT NOT NULL
) STRICT;
UPDATE sqlite_sequence SET name = 'outbox_entry' WHERE name = 'tundish_old_entry';
INSERT INTO outbox_entry
SELECT seq, id, workspace, session, status, version, send_token, attempts, attempt_no, failed_no, attempt_start_ms,
  verify_attempts, transient_fails, next_ms, accepted_ms, prior_since_ms, unknown, deliverer, peer_id, reason, last_error,
  parked_from, parked_error, client_message_id, user_id, waits, turn_wait_ms, same_text_sent, receiver, model, text
FROM tundish_old_entry;
DROP TABLE tundish_old_entry;

CREATE INDEX outbox_entry_ready ON outbox_entry (accepted_ms, seq, workspace, session) WHERE waits = 1 AND next_ms = -62135596800000;
CREATE INDEX outbox_entry_due ON outbox_entry (next_ms, seq, workspace, session) WHERE waits = 1 AND next_ms <> -62135596800000;
CREATE INDEX outbox_entry_lane ON outbox_entry (workspace, session);
CREATE INDEX outbox_entry_workspace ON outbox_entry (workspace);
CREATE INDEX outbox_entry_status ON outbox_entry (status);

-- A delivered record has all columns of its entry. hook_error says why the last run of its hook failed. The index lets
-- a worker find its own hooks without reading those of other workspaces.
ALTER TABLE outbox_delivered ADD turn_wait_ms INTEGER;
ALTER TABLE outbox_delivered ADD same_text_sent INTEGER NOT NULL DEFAULT 0;
ALTER TABLE outbox_delivered ADD receiver TEXT NOT NULL DEFAULT '';
ALTER TABLE outbox_delivered ADD hook_error TEXT NOT NULL DEFAULT '';
CREATE INDEX outbox_delivered_workspace ON outbox_delivered (workspace, hook_until_ms, delivered_ms, id) WHERE hook_done = 0;

-- Lists the hooks that have failed. It has all columns that a report needs, because hook_error follows the prompt's text.
CREATE INDEX outbox_delivered_failed ON outbox_delivered (delivered_ms, id, workspace, hook_error) WHERE hook_error <> '';

-- ended_ms is when the prompt was delivered or dismissed, and the record is kept from then on. It used to be kept from
-- its acceptance on, so no old record is forgotten sooner.
DROP INDEX outbox_dedupe_final;
ALTER TABLE outbox_dedupe ADD ended_ms INTEGER;
UPDATE outbox_dedupe AS d
SET ended_ms = max(accepted_ms, coalesce((SELECT delivered_ms FROM outbox_delivered WHERE id = d.entry_id), accepted_ms))
WHERE final <> '';
CREATE INDEX outbox_dedupe_final ON outbox_dedupe (ended_ms) WHERE final <> '';
