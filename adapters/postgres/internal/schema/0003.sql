-- Schema 3 gives each fact a column or a table of its own, and makes all indexes required. It follows schema 1 or
-- schema 2, which was schema 1 with order by key. Programs for those schemas cannot use it.
--
-- The migration already holds the inbox's lock, and an exclusive lock on the table tundish.

-- An older program's first write locks ack before it waits for the inbox's lock. If that causes a deadlock, it
-- should happen before any work is done.
LOCK TABLE ack, subscription, outbox_entry, outbox_delivered, outbox_dedupe IN ACCESS EXCLUSIVE MODE;

-- The application may have deferred triggers on these tables. The server alters no table while any is still to fire.
SET CONSTRAINTS ALL IMMEDIATE;

-- An older worker could not record the result of a send that is under way, so its prompt would be in doubt.
DO $$
DECLARE
  _now_ms bigint := extract(epoch FROM clock_timestamp()) * 1000;
  _send record;
BEGIN
  SELECT owner, workspace, session, until_ms - _now_ms AS left_ms INTO _send
  FROM outbox_lease WHERE until_ms - _now_ms BETWEEN 1 AND length_ms ORDER BY until_ms DESC LIMIT 1;
  IF FOUND THEN
    RAISE SQLSTATE 'TU005' USING
      MESSAGE = format('the outbox worker %s is sending a prompt to %s/%s', _send.owner, _send.workspace, _send.session),
      HINT = format('stop all outbox workers and try again; if that one has crashed, its lease ends in %s s', ceil(_send.left_ms / 1000.0));
  END IF;
END $$;


-- Objects that go.
--
-- An application may keep objects of its own in the schema, and those of older releases have no label. So they are
-- recognized by their shape (PG-12.5).
DO $$
DECLARE
  _owner name := current_user;
  _schema oid := (SELECT relnamespace FROM pg_class WHERE oid = 'tundish'::regclass);
  _found record;
BEGIN
  -- An administrator's process may have created some of them, which the tables' owner cannot drop.
  SET LOCAL role TO DEFAULT;

  -- The tables and types of older one-shot transactions, and those of this file. A restore of an older dump with
  -- --clean leaves the latter behind, with rows that are newer than the dump. Dropping a type drops the routines that use it.
  FOR _found IN
    SELECT kind, oid::regclass AS name
    FROM (VALUES
      ('TABLE', 'request',                '{arrived, token, latest, version, run, served}'::name[]),
      ('TYPE',  'publish_call',           '{_receipt, _plain_room}'),
      ('TYPE',  'publish_result',         '{results, outcomes, states}'),
      ('TYPE',  'turn_call',              '{_sub, _granted_after}'),
      ('TYPE',  'turn_result',            '{scan_before, scan_after, has_due}'),
      ('TABLE', 'tundish_state',          '{name, version, expires, data}'),
      ('TABLE', 'tundish_failure',        '{item, subscription, number, round_ended}'),
      ('TABLE', 'tundish_receipt',        '{client, token, expires, results}'),
      ('TABLE', 'tundish_request',        '{arrived, token, latest, version, run, served}'),
      ('TABLE', 'tundish_waiter',         '{topic, since, waiter_group, listener, tag}'),
      ('TYPE',  'tundish_publish_call',   '{_receipt, _plain_room}'),
      ('TYPE',  'tundish_publish_result', '{results, outcomes, states}'),
      ('TYPE',  'tundish_turn_call',      '{_sub, _granted_after}'),
      ('TYPE',  'tundish_turn_result',    '{scan_before, scan_after, has_due}')
    ) AS ours (kind, name, columns) JOIN pg_class ON relname = name AND relnamespace = _schema
    WHERE ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = oid) @> columns
    ORDER BY kind
  LOOP
    EXECUTE format('DROP %s %s%s', _found.kind, _found.name, CASE _found.kind WHEN 'TYPE' THEN ' CASCADE' END);
  END LOOP;

  -- The routines that were optional. Each of them either keeps its plans or takes our advisory locks.
  FOR _found IN
    SELECT proname, oid::regprocedure AS signature FROM pg_proc
    WHERE pronamespace = _schema
      AND ('plan_cache_mode=force_generic_plan' = ANY(proconfig) OR strpos(prosrc, '1953853028') > 0)
      AND proname IN (
        'opening_2', 'lock_inbox', 'facts_2', 'bindings_2', 'bindings_3', 'next_heads', 'next_heads_3',
        'prefetch_leases_2', 'prefetch_leases_3', 'prefetch_acks_2', 'prefetch_acks_3', 'prefetch_items_2', 'prefetch_items_3',
        'leases_on', 'put_leases', 'put_acks', 'position_after', 'trim_queue', 'trim_queue_2', 'poll_subscription',
        'publish_items', 'publish_items_2', 'publish_items_3', 'publish_items_4', 'take_turn', 'take_turn_2', 'take_turn_3',
        'group_commit', 'group_commit_2', 'group_commit_3', 'serve_requests', 'serve_requests_2', 'check_requester',
        'join_line', 'leave_line')
  LOOP
    IF _found.proname IN ('join_line', 'leave_line') THEN
      -- The triggers of order by key call these, and go on doing so under the new names.
      EXECUTE format('DROP FUNCTION IF EXISTS tundish_%s()', _found.proname);
      EXECUTE format('ALTER FUNCTION %s RENAME TO tundish_%s', _found.signature, _found.proname);
      EXECUTE format('ALTER FUNCTION tundish_%s() OWNER TO %I', _found.proname, _owner);
    ELSE
      EXECUTE format('DROP ROUTINE %s', _found.signature);
    END IF;
  END LOOP;

  -- Of the functions in 0001.sql, six stay: opening, facts, bindings and the three prefetch functions. An older program
  -- calls them in the round trip that reads the schema's number. Without them, it would say that the tables are not
  -- those of tundish, instead of asking for a newer release.
  DROP FUNCTION IF EXISTS
    one_item(bigint),
    acks_of(bigint),
    insert_items(text, bigint, bigint[], bigint[], bigint[], text[], bytea[]),
    next_pull(text, bigint),
    put_binding(text, text, bigint, bigint, bigint, bigint, bigint, bigint, text, bigint, bigint),
    put_progress(text, bigint, bigint, bigint, bigint, text),
    put_lease(text, bigint, text, bigint, bigint, bigint, boolean),
    put_ack(text, bigint, text, bigint, text),
    mark_shown(text, text, bigint[]),
    finish(bigint, bigint, bigint, bigint);

  PERFORM set_config('role', _owner, true);
END $$;


-- New columns and tables.

ALTER TABLE tundish
  ADD oldest_client bigint  NOT NULL DEFAULT 3,     -- the lowest schema number whose programs can use this schema
  ADD has_lines     boolean NOT NULL DEFAULT false, -- lines.sql has run
  ADD identity      text;                           -- of the server and the tables; see package timeline

ALTER TABLE subscription ADD paused boolean NOT NULL DEFAULT false;

ALTER TABLE binding ADD counts_leases boolean NOT NULL DEFAULT false;

ALTER TABLE outbox_entry
  ADD turn_wait_ms   bigint,                         -- when the prompt began to wait for its agent's turn to end
  ADD same_text_sent boolean NOT NULL DEFAULT false, -- a prompt with the same text was sent while this one was unresolved
  ADD receiver       text    NOT NULL DEFAULT '';    -- a hash of the last send's receiver
ALTER TABLE outbox_delivered
  ADD turn_wait_ms   bigint,
  ADD same_text_sent boolean NOT NULL DEFAULT false,
  ADD receiver       text    NOT NULL DEFAULT '',
  ADD hook_error     text    NOT NULL DEFAULT '';    -- why the last run of the delivered hook failed
ALTER TABLE outbox_dedupe ADD ended_ms bigint;       -- when the prompt was delivered or dismissed

-- Small values that are read whole and by name. expires is 0 for a state that stays.
CREATE TABLE tundish_state (
  name    text   COLLATE "C" PRIMARY KEY,
  version bigint NOT NULL,
  expires bigint NOT NULL,
  data    bytea  NOT NULL
);

-- The attempts at a job that did not end with an ack. inbox.Failure explains the columns.
CREATE TABLE tundish_failure (
  item         bigint,
  subscription text    COLLATE "C",
  number       bigint,
  round        bigint  NOT NULL,
  round_ended  boolean NOT NULL DEFAULT false,
  attempt      bigint  NOT NULL,
  at           bigint  NOT NULL,
  kind         text    NOT NULL,
  owner        text    NOT NULL,
  error        text    NOT NULL,
  PRIMARY KEY (item, subscription, number)
);
CREATE INDEX tundish_failure_subscription ON tundish_failure (subscription, item);

-- The commit token and the results of each client's last optimistic publish, in case the answer is lost (PG-3.1).
CREATE TABLE tundish_receipt (
  client  text   COLLATE "C" PRIMARY KEY,
  token   bigint,
  expires bigint NOT NULL,
  results bigint[]
) WITH (fillfactor = 50);

-- The arguments and results of tundish_publish and tundish_take_turn, whose files explain the fields.
CREATE TYPE tundish_publish_call AS (
  _receipt text, _now bigint, _plain_room bigint,
  _state_names text[], _states text[], _changed_names text[], _changed_states text[],
  _queues text[], _ends bigint[], _release_bytes bigint[], _max_age bigint[], _room bigint[], _keep bigint[],
  _after bigint[], _after_spared bigint[], _sparing boolean[], _while_young text[],
  _at bigint[], _made bigint[], _expires bigint[], _dedupes text[], _renews boolean[],
  _keys text[], _keyless bigint[], _payloads bytea[]);
CREATE TYPE tundish_publish_result AS (results bigint[], outcomes bigint[], states text[]);
CREATE TYPE tundish_turn_call AS (
  _sub text, _who text, _queue text, _rules text, _now bigint, _granted_after bigint,
  _held bigint[], _held_granted bigint[], _held_until bigint[], _held_attempts bigint[], _acked bigint[], _notes text[],
  _put bigint[], _put_owner text[], _put_granted bigint[], _put_until bigint[], _put_attempts bigint[], _put_parked boolean[],
  _failed bigint[], _failed_attempt bigint[], _failed_at bigint[], _failed_kind text[], _failed_owner text[], _failed_error text[],
  _wanted bigint, _retries_first boolean, _due_since bigint, _max_attempts bigint, _until bigint, _next_at bigint,
  _candidates bigint[], _after bigint, _through bigint, _ordered boolean);
CREATE TYPE tundish_turn_result AS (
  scan_before bigint, scan_after bigint, has_due boolean, has_more boolean, retries bigint,
  ids bigint[], tries bigint[], creations bigint[], expiries bigint[], keys text[], payloads bytea[]);

-- Callers of tundish_group_commit leave their requests here while they wait for the lock. The table is unlogged, so
-- leaving a request needs no sync, and none outlives a crash or a failover. arrived and latest are Unix microseconds.
-- Once a request is served, its results replace its arguments. The rows live for milliseconds, so compressing them
-- does not pay. Truncating the table would block its users.
CREATE UNLOGGED TABLE tundish_request (
  arrived        bigint  NOT NULL,
  token          bigint  NOT NULL,
  latest         bigint  NOT NULL,
  version        bigint  NOT NULL,
  run            text    NOT NULL,
  served         boolean NOT NULL DEFAULT false,
  publish        tundish_publish_call,
  turn           tundish_turn_call,
  publish_answer tundish_publish_result,
  turn_answer    tundish_turn_result
) WITH (fillfactor = 70, vacuum_truncate = off);
ALTER TABLE tundish_request
  ALTER publish SET STORAGE EXTERNAL, ALTER turn SET STORAGE EXTERNAL,
  ALTER publish_answer SET STORAGE EXTERNAL, ALTER turn_answer SET STORAGE EXTERNAL;
CREATE INDEX tundish_request_arrived ON tundish_request (arrived, token);

-- Each row asks for one notification about a topic (PG-11.2). listener names a process's channel and its lock, and tag
-- is the notification's payload. since is in Unix microseconds. No row is of use after a crash or a failover.
CREATE UNLOGGED TABLE tundish_waiter (
  topic        text    COLLATE "C" NOT NULL,
  since        bigint  NOT NULL,
  waiter_group text    NOT NULL,
  listener     integer NOT NULL,
  tag          bigint  NOT NULL
) WITH (vacuum_truncate = off);
CREATE INDEX tundish_waiter_topic ON tundish_waiter (topic, since);

-- The new tables take over rows of ack, and requests hold payloads like item. So each role gets the rights that it has there.
DO $$
DECLARE
  _grant record;
BEGIN
  FOR _grant IN
    SELECT privilege_type, tables, COALESCE(NULLIF(grantee, 0)::regrole::text, 'PUBLIC') AS role
    FROM (VALUES ('ack'::regclass, 'tundish_state, tundish_failure, tundish_receipt, tundish_waiter'), ('item', 'tundish_request')) AS heirs (model, tables)
      JOIN pg_class ON oid = model, aclexplode(relacl)
    WHERE grantee <> relowner
  LOOP
    EXECUTE format('GRANT %s ON %s TO %s', _grant.privilege_type, _grant.tables, _grant.role);
  END LOOP;

  -- The identity leaves ack too. The first writer after a failover records it, even one that may only read tundish.
  FOR _grant IN
    SELECT COALESCE(NULLIF(grantee, 0)::regrole::text, 'PUBLIC') AS role FROM pg_class, aclexplode(relacl)
    WHERE oid = 'ack'::regclass AND privilege_type = 'UPDATE' AND NOT has_table_privilege(grantee, 'tundish'::regclass, 'UPDATE')
  LOOP
    EXECUTE format('GRANT UPDATE (identity) ON tundish TO %s', _grant.role);
  END LOOP;
END $$;


-- The inbox's rows.
--
-- Schema 1 kept other facts in rows of ack with item 0, and named them in the column subscription. The name of a
-- state began with a space, owner held its version, at its expiry, and note its data in base64. Pauses and failures
-- were such states. The names of the identity and of receipts began with a tab. Receipts matter only to a running publish.

-- A schema from before 0.4.0 has no identity. Recording the present one would hide a restore or a failover.
UPDATE tundish SET has_lines = version = 2, identity = (SELECT note FROM ack WHERE subscription = E'\ttimeline');

UPDATE subscription AS s SET paused = true WHERE EXISTS (SELECT FROM ack WHERE subscription = ' failure/paused/' || s.name);

-- A damaged row must not stop the migration.
CREATE FUNCTION tundish_old_state(_owner text, _note text, OUT version bigint, OUT data bytea) LANGUAGE plpgsql AS $$
BEGIN
  version := CASE WHEN _owner ~ '^[0-9]{1,18}$' THEN _owner ELSE '1' END;
  BEGIN
    data := decode(_note, 'base64');
  EXCEPTION WHEN data_exception THEN
    data := convert_to(_note, pg_client_encoding());
  END;
END $$;

CREATE FUNCTION tundish_old_failure(_note text, OUT attempt bigint, OUT at bigint, OUT error text) LANGUAGE plpgsql AS $$
DECLARE
  _failure json;
BEGIN
  _failure := convert_from(decode(_note, 'base64'), pg_client_encoding());
  attempt := COALESCE(_failure ->> 'attempt', '0');
  at := COALESCE(_failure ->> 'at', '0');
  error := _failure ->> 'error';
EXCEPTION WHEN data_exception THEN
  error := NULL;
END $$;

-- Nothing ever showed the failure of a job without a lease.
INSERT INTO tundish_failure (item, subscription, number, round, attempt, at, kind, owner, error)
SELECT l.item, l.subscription, 1, 1, COALESCE(f.attempt, 0), COALESCE(f.at, 0), 'error', '', COALESCE(f.error, 'the stored error was damaged')
FROM lease AS l JOIN ack AS a ON a.subscription = concat(' failure/', l.subscription, ' ', l.item), tundish_old_failure(a.note) AS f;

INSERT INTO tundish_state (name, version, expires, data)
SELECT substr(subscription, 2), s.version, at, s.data
FROM ack, tundish_old_state(owner, note) AS s
WHERE item = 0 AND subscription ^@ ' ' AND subscription !~ '^ failure/(paused/|[^/ ]+ [0-9]+$)';

DROP FUNCTION tundish_old_state, tundish_old_failure;
DELETE FROM ack WHERE item = 0;
ALTER TABLE ack ADD CONSTRAINT ack_has_item CHECK (item > 0) NOT VALID;


-- The outbox's rows.

-- A receiver was a dedupe record whose digest held the attempt's number and the hash.
UPDATE outbox_entry AS e SET receiver = split_part(d.digest, ' ', 2)
FROM outbox_dedupe AS d
WHERE (d.workspace, d.session, d.client_message_id) = (e.workspace, e.session, E'\treceiver ' || e.id)
  AND d.digest ^@ (e.attempt_no || ' ');

-- The send of an equal text was a sentence before the last error.
UPDATE outbox_entry AS e SET
  same_text_sent = true,
  last_error = regexp_replace(last_error, '^' || note || '(; )?', ''),
  parked_error = regexp_replace(parked_error, '^' || note || '(; )?', '')
FROM (VALUES ('another prompt with the same text was sent, so finding the text proves nothing')) AS old (note)
WHERE last_error ^@ note;

-- A wait for a turn was a sentence in the reason, and its start was a dedupe record, which 0.11.0 did not store.
-- A long wait was a sentence in the last error. It is now a wait that began an hour before next_attempt_ms.
UPDATE outbox_entry AS e SET
  turn_wait_ms = CASE WHEN next_attempt_ms > 0 AND (status = 'parked' OR status = 'pending' AND reason = in_turn) THEN least(
    next_attempt_ms - CASE WHEN last_error = long_turn THEN 3600000 ELSE 0 END,
    (SELECT d.accepted_ms FROM outbox_dedupe AS d
     WHERE (d.workspace, d.session, d.client_message_id) = (e.workspace, e.session, E'\tturn ' || e.id)
       AND d.digest = 'after attempt ' || e.attempt_no)) END,
  reason = CASE WHEN status <> 'parked' AND reason = in_turn THEN '' ELSE reason END,
  last_error = CASE WHEN last_error = long_turn THEN '' ELSE last_error END,
  parked_error = CASE WHEN parked_error = long_turn THEN '' ELSE parked_error END
FROM (VALUES ('the agent has not finished its turn', 'the agent''s turn has lasted at least an hour')) AS old (in_turn, long_turn)
WHERE status <> 'parked' AND reason = in_turn OR last_error = long_turn;

DELETE FROM outbox_dedupe WHERE client_message_id ^@ E'\t';

-- A dedupe record was kept from its acceptance on, so none is now forgotten sooner.
DROP INDEX IF EXISTS outbox_dedupe_final;
UPDATE outbox_dedupe AS d SET ended_ms = greatest(accepted_ms, (SELECT delivered_ms FROM outbox_delivered WHERE id = d.entry_id))
WHERE final <> '';
CREATE INDEX outbox_dedupe_final ON outbox_dedupe (ended_ms) WHERE final <> '';

-- Lets a worker find its own delivered hooks without reading those of other workspaces.
CREATE INDEX outbox_delivered_workspace ON outbox_delivered (workspace, delivered_ms, id) WHERE NOT hook_done;

-- Lists the delivered hooks that have failed.
CREATE INDEX outbox_delivered_failed ON outbox_delivered (delivered_ms, id) WHERE hook_error <> '';


-- The objects that were optional. A schema may have any of them. If the application has taken one of their names,
-- the migration fails.
DO $$
DECLARE
  _lowest_start constant bigint := 8725724278030336; -- 2^53 - 2^48
  _unfinished regclass;
BEGIN
  -- An interrupted prepare may have left an index that is invalid, or still has its temporary name. The index on
  -- attempts is rebuilt in any case, because it lacked the owner.
  FOR _unfinished IN
    SELECT indexrelid FROM pg_index JOIN pg_class ON oid = indexrelid
    WHERE indrelid IN ('lease'::regclass, 'scheduled'::regclass, 'item'::regclass, 'outbox_entry'::regclass)
      AND relname ~ '^(open_lease_(until|granted|attempts)|scheduled_(key|by_queue)|item_expires_by_queue|outbox_entry_ready)(_unfinished)?$'
      AND (NOT indisvalid OR relname LIKE '%unfinished' OR relname = 'open_lease_attempts')
  LOOP
    EXECUTE format('DROP INDEX %s', _unfinished);
  END LOOP;

  -- These three skip dead letters, postponed jobs and other ended leases. The second and third have conditions that
  -- only their own queries imply, so the planner chooses them for no other query.
  IF NOT EXISTS (SELECT FROM pg_index WHERE (indexrelid, indrelid) = (to_regclass('open_lease_until'), 'lease'::regclass)) THEN
    CREATE INDEX open_lease_until ON lease (subscription, until, item) WHERE NOT parked;
  END IF;
  IF NOT EXISTS (SELECT FROM pg_index WHERE (indexrelid, indrelid) = (to_regclass('open_lease_granted'), 'lease'::regclass)) THEN
    CREATE INDEX open_lease_granted ON lease (subscription, granted) WHERE NOT parked AND granted IS NOT NULL;
  END IF;
  CREATE INDEX open_lease_attempts ON lease (subscription, attempts, owner) WHERE NOT parked AND attempts > 0;

  -- Finds a queue's subscriptions without visiting the old versions of their rows (PG-6.19).
  IF NOT EXISTS (SELECT FROM pg_index WHERE (indexrelid, indrelid) = (to_regclass('subscription_by_queue'), 'subscription'::regclass)) THEN
    CREATE INDEX subscription_by_queue ON subscription (queue, name);
  END IF;

  -- Finds the scheduled messages with a key. Its third column tests for storage.OvertakenMadeAt, so that a publish
  -- passes over the messages that are marked already.
  IF NOT EXISTS (SELECT FROM pg_index WHERE (indexrelid, indrelid) = (to_regclass('scheduled_key'), 'scheduled'::regclass)) THEN
    CREATE INDEX scheduled_key ON scheduled (queue, key, (made <> 1), number) WHERE key IS NOT NULL;
  END IF;

  -- With these two, a search in one queue does not pass over the backlog of the others (PG-6.13). They index the time
  -- plus 0. A search that writes it so fits no other index, whatever the statistics say.
  IF NOT EXISTS (SELECT FROM pg_index WHERE (indexrelid, indrelid) = (to_regclass('scheduled_by_queue'), 'scheduled'::regclass)) THEN
    CREATE INDEX scheduled_by_queue ON scheduled (queue, (at + 0), number) WHERE at + 0 IS NOT NULL;
  END IF;
  IF NOT EXISTS (SELECT FROM pg_index WHERE (indexrelid, indrelid) = (to_regclass('item_expires_by_queue'), 'item'::regclass)) THEN
    CREATE INDEX item_expires_by_queue ON item (queue, (expires + 0), id) WHERE expires + 0 IS NOT NULL;
  END IF;

  -- Lists the prompts that wait for no retry.
  IF NOT EXISTS (SELECT FROM pg_index WHERE (indexrelid, indrelid) = (to_regclass('outbox_entry_ready'), 'outbox_entry'::regclass)) THEN
    CREATE INDEX outbox_entry_ready ON outbox_entry (accepted_ms, seq) WHERE since_ms = accepted_ms;
  END IF;

  -- Numbers the messages that are published in callers' transactions (LIB-4.4). It lies in the last 2^48 numbers that
  -- are exact in JSON. Its start grows with the time, so that a new schema stays clear of the numbers that an import
  -- brings from an older one. It reveals only a count, so it is open to all roles. The usual grants on tables leave
  -- sequences out, and callers' transactions and pg_dump would lack the right.
  IF NOT EXISTS (SELECT FROM pg_sequence WHERE seqrelid = to_regclass('caller_number') AND seqstart >= _lowest_start) THEN
    EXECUTE format('CREATE SEQUENCE caller_number START %s', (_lowest_start + date_part('epoch', clock_timestamp()) * 2 ^ 16)::bigint);
    GRANT USAGE, SELECT ON SEQUENCE caller_number TO PUBLIC;
  END IF;

  -- In 0.8.0, this trigger lacked the condition that lines.sql explains. Replacing a disabled trigger would enable it.
  IF EXISTS (SELECT FROM pg_trigger WHERE (tgrelid, tgfoid) = ('lease'::regclass, to_regproc('tundish_join_line')) AND tgqual IS NULL AND tgenabled = 'O') THEN
    CREATE OR REPLACE TRIGGER join_line AFTER INSERT ON lease REFERENCING NEW TABLE AS added
    WHEN (to_regclass('line') IS NOT NULL) EXECUTE FUNCTION tundish_join_line();
  END IF;
END $$;
