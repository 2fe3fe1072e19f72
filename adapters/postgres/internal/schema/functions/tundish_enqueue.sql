-- tundish_enqueue stores messages as due rows of the table scheduled, without the inbox's lock (LIB-18). A later publish
-- or turn gives them their ids. The server commits after the call, in the same round trip. So the procedure holds no
-- lock while it waits for the client, and no statement_timeout can cancel the wait for a standby (PG-6.17).
--
--   _path, _patience, _run, _version, _latest, _token and _oldest_token are as in tundish_group_commit.
--   _lock       followed by a number names a slot lock. With a synchronous standby, the commit holds one (PG-3.6).
--   _queues     and the arrays after it have an element for each message. _expires, _keys and _has_keys are NULL if all
--               their elements would be empty.
--
--   last_number is the number of the last message, and due_at is the Unix second from which all are due.
--   micros      is the server's time.
--
-- The messages count as delayed by no time at all, so they stay due if the server's clock is set far back (TIME-3.2).
--
-- Go: Store.enqueue in enqueue.go builds the arguments, and Tx.callEnqueue in internal/db/enqueue.go makes the call.
CREATE OR REPLACE PROCEDURE tundish_enqueue(
  _path text, _patience integer, _lock text, _run text, _version bigint, _latest bigint, _token bigint, _oldest_token bigint,
  _queues text[], _expires bigint[], _keys text[], _has_keys boolean[], _payloads bytea[],
  OUT last_number bigint, OUT due_at bigint, OUT micros bigint)
LANGUAGE plpgsql
AS $$
DECLARE
  unused text;
  _slot integer;
BEGIN
  IF current_setting('transaction_isolation') <> 'read committed' THEN
    COMMIT;
    SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
  END IF;
  unused := concat(
    set_config('search_path', _path, true), set_config('lock_timeout', _patience::text, true),
    set_config('synchronous_commit', 'on', true));

  -- Take the first free slot after a random one, or else wait for that one. This comes before all other locks, so it
  -- cannot deadlock. Only a warning tells the client that the wait for the standby was cancelled.
  IF current_setting('synchronous_standby_names') <> '' THEN
    unused := set_config('client_min_messages', 'warning', true);
    FOR step IN 1..16 /* oneshot.EnqueueSlots */ LOOP
      _slot := (_token + step) % 16 /* oneshot.EnqueueSlots */;
      EXIT WHEN pg_try_advisory_xact_lock(1953853028 /* schema.LockClass */, hashtext(_lock || _slot));
    END LOOP;
    unused := pg_advisory_xact_lock(1953853028 /* schema.LockClass */, hashtext(_lock || _slot))::text;
  END IF;

  -- This fails with no_data_found unless the caller's assumptions hold. Reading the table waits for a running
  -- migration, and keeps the next one out until the commit.
  SELECT (date_part('epoch', clock_timestamp()) * 1000000)::bigint INTO STRICT micros FROM tundish
  WHERE version = _version
    AND concat(pg_postmaster_start_time(), ' ', tableoid, ' ', pg_relation_filepath('pg_catalog.pg_class')) = _run
    AND (date_part('epoch', clock_timestamp()) * 1000000)::bigint <= _latest;
  due_at := micros / 1000000;

  INSERT INTO token (id) VALUES (_token);
  IF cardinality(_queues) = 1 THEN -- the commonest call, for which this statement is faster
    INSERT INTO scheduled (number, queue, at, made, delayed, expires, dedupe, key, payload)
    VALUES (nextval('caller_number'), _queues[1], due_at, due_at, true, COALESCE(_expires[1], 0), '',
      CASE WHEN _has_keys[1] THEN _keys[1] END, _payloads[1]);
  ELSE
    INSERT INTO scheduled (number, queue, at, made, delayed, expires, dedupe, key, payload)
    SELECT nextval('caller_number'), queue, due_at, due_at, true, COALESCE(expires, 0), '',
      CASE WHEN has_key THEN key END, payload
    FROM (
      SELECT unnest(_queues) AS queue, unnest(_expires) AS expires, unnest(_keys) AS key, unnest(_has_keys) AS has_key,
        unnest(_payloads) AS payload
    ) AS messages;
  END IF;
  last_number := lastval();

  IF _oldest_token IS NOT NULL THEN
    unused := concat(set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true));
    DELETE FROM token WHERE ctid = ANY(ARRAY(
      SELECT ctid FROM token WHERE id < _oldest_token ORDER BY id LIMIT 4096 FOR UPDATE SKIP LOCKED));
  END IF;
END $$;
