-- Each transaction calls tundish_open first. It applies the settings, takes the locks, and refuses a program that cannot
-- use the schema. It is a function because the server plans a client's statements each time, but a function's statements
-- only once per connection. Such a plan may date from when the tables were empty, so sequential scans are switched off.
--
-- _client is the schema number of the program. _patience is how many milliseconds a writer waits for a lock, and 0
-- for a reader. _shared and _locked name advisory locks, and may be NULL.
--
-- A client that has waited for the locks for more than half a second may have been suspended meanwhile, and would then
-- keep them. So the function shortens that client's idle timeout, and sets suspect to 1. A client that is still running
-- restores the timeout (PG-4).
--
-- Older programs must get its refusal, so a later schema keeps its arguments and results.
CREATE OR REPLACE FUNCTION tundish_open(
  _client bigint, _path text, _idle integer, _patience integer, _shared text, _locked text,
  OUT micros bigint,       -- the server's time
  OUT suspect integer,
  OUT version bigint,
  OUT run text,            -- the value of timeline.Run
  OUT has_lines boolean,
  OUT synchronous boolean, -- commits wait for a standby
  OUT identity text
) LANGUAGE plpgsql AS $$
DECLARE
  _unused text; -- an assignment is cheaper than PERFORM
  _oldest_client bigint;
  _table_id oid;
BEGIN
  _unused := set_config('search_path', _path, true) || set_config('idle_in_transaction_session_timeout', _idle::text, true)
    || set_config('enable_seqscan', 'off', true) || set_config('jit', 'off', true);

  suspect := 0;
  IF _patience > 0 THEN
    _unused := set_config('lock_timeout', _patience::text, true) || set_config('synchronous_commit', 'on', true);
    IF _shared IS NOT NULL THEN
      _unused := pg_advisory_xact_lock_shared(1953853028 /* schema.LockClass */, hashtext(_shared))::text;
    END IF;
    IF _locked IS NOT NULL THEN
      _unused := pg_advisory_xact_lock(1953853028 /* schema.LockClass */, hashtext(_locked))::text;
    END IF;
    synchronous := current_setting('synchronous_standby_names') <> '';
  END IF;

  -- A migration locks this table after the inbox's lock, and so must everybody else. Reading it waits for a
  -- running migration, and keeps the next one out until this transaction ends.
  SELECT t.version, t.oldest_client, t.has_lines, t.identity, t.tableoid
  INTO version, _oldest_client, has_lines, identity, _table_id FROM tundish AS t;
  IF (_client BETWEEN _oldest_client AND version) IS NOT TRUE THEN
    RAISE SQLSTATE 'TU002' USING MESSAGE = format('the inbox has schema %s, which a tundish for schema %s cannot use', version, _client);
  END IF;

  IF _patience > 0 AND clock_timestamp() > now() + interval '500 ms' THEN
    suspect := 1;
    _unused := set_config('idle_in_transaction_session_timeout', '250', true);
  END IF;
  micros := extract(epoch FROM clock_timestamp()) * 1000000;
  run := concat(pg_postmaster_start_time(), ' ', _table_id, ' ', pg_relation_filepath('pg_catalog.pg_class'));
END $$;
