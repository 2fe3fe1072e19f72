-- tundish_await makes sure that tundish_waiter has a row for a process, a topic and a group (PG-11.2). It returns true
-- if the row is new, so that the waiter may have missed a commit. It returns NULL if the role may not write the table.
--
-- The transaction syncs nothing, so it never waits for a standby.
--
-- Go: DB.register in internal/db/await.go.
CREATE OR REPLACE FUNCTION tundish_await(_path text, _listener integer, _topic text, _group text, _tag bigint) RETURNS boolean
LANGUAGE plpgsql
SET plan_cache_mode = force_generic_plan SET enable_sort = off SET enable_bitmapscan = off
SET enable_seqscan = off SET jit = off
AS $$
DECLARE
  unused text := concat(
    set_config('search_path', _path, true), set_config('synchronous_commit', 'off', true), set_config('lock_timeout', '50', true));
  _now bigint := (date_part('epoch', clock_timestamp()) * 1000000)::bigint;
  _lifetime constant bigint := 30000000; -- as in tundish_wake
  _row tid;
  _since bigint;
BEGIN
  IF NOT (has_table_privilege('tundish_waiter', 'SELECT') AND has_table_privilege('tundish_waiter', 'INSERT')
    AND has_table_privilege('tundish_waiter', 'UPDATE') AND has_table_privilege('tundish_waiter', 'DELETE')) THEN
    RETURN NULL;
  END IF;

  -- A locked row is being deleted by tundish_wake.
  SELECT ctid, since INTO _row, _since FROM tundish_waiter
  WHERE topic = _topic AND since > _now - _lifetime AND listener = _listener AND tag = _tag
  ORDER BY since DESC LIMIT 1 FOR UPDATE SKIP LOCKED;
  IF NOT FOUND THEN
    INSERT INTO tundish_waiter (topic, since, waiter_group, listener, tag) VALUES (_topic, _now, _group, _listener, _tag);
  ELSIF _since < _now - _lifetime / 4 THEN
    UPDATE tundish_waiter SET since = _now WHERE ctid = _row;
  END IF;

  -- Now and then, remove the rows that nobody has renewed. Beside an old snapshot, that passes over all deleted rows.
  IF random() < 1.0 / 64 THEN
    DELETE FROM tundish_waiter WHERE ctid = ANY(ARRAY(
      SELECT ctid FROM tundish_waiter WHERE topic >= '' AND since NOT BETWEEN _now - _lifetime AND _now + _lifetime
      ORDER BY topic, since LIMIT 1024 FOR UPDATE SKIP LOCKED));
  END IF;
  RETURN _row IS NULL;
END $$;
