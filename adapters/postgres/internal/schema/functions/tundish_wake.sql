-- tundish_wake notifies the processes that wait for any of _topics, and returns their number (PG-11.2). It wakes up to
-- _count of each group, the most recent first, and all that have no group. _woken has the group of each waiter that the
-- calling process _self has woken by itself. It returns NULL if the role may not write the table.
--
-- Each notification uses up a row, so a suspended process is never sent more than it has asked for. A commit that
-- notifies holds a lock of the whole server, so the function runs in a transaction of its own, which syncs nothing.
--
-- Go: DB.sendHints in internal/db/hint.go.
CREATE OR REPLACE FUNCTION tundish_wake(_path text, _self integer, _topics text[], _why text, _count bigint, _woken text[]) RETURNS integer
LANGUAGE plpgsql
SET plan_cache_mode = force_generic_plan SET enable_sort = off SET enable_bitmapscan = off
SET enable_seqscan = off SET jit = off
AS $$
DECLARE
  unused text := concat(
    set_config('search_path', _path, true), set_config('synchronous_commit', 'off', true), set_config('lock_timeout', '50', true));
  -- Waiters renew their rows. Ignoring older ones limits how many deleted rows are passed over beside an old snapshot.
  _oldest bigint := (date_part('epoch', clock_timestamp()) * 1000000)::bigint - 30000000;
  _notified integer := 0;
  _topic text;
  _waiter record;
BEGIN
  IF NOT (has_table_privilege('tundish_waiter', 'SELECT') AND has_table_privilege('tundish_waiter', 'UPDATE')
    AND has_table_privilege('tundish_waiter', 'DELETE')) THEN
    RETURN NULL;
  END IF;

  FOREACH _topic IN ARRAY _topics LOOP
    FOR _waiter IN
      SELECT ctid, waiter_group, listener, tag FROM tundish_waiter
      WHERE topic = _topic AND since > _oldest AND listener <> _self ORDER BY since DESC
    LOOP
      CONTINUE WHEN _waiter.waiter_group <> '' AND cardinality(array_positions(_woken, _waiter.waiter_group)) >= _count;
      DELETE FROM tundish_waiter WHERE ctid = (SELECT ctid FROM tundish_waiter WHERE ctid = _waiter.ctid FOR UPDATE SKIP LOCKED);
      CONTINUE WHEN NOT FOUND;

      -- The connections of a live listener hold this lock in shared mode. The key is listenerLockClass.
      CONTINUE WHEN pg_try_advisory_xact_lock(1953853029, _waiter.listener);
      unused := pg_notify('tundish_' || _waiter.listener, _why || _waiter.tag)::text;
      _woken := _woken || _waiter.waiter_group;
      _notified := _notified + 1;
    END LOOP;
  END LOOP;
  RETURN _notified;
END $$;
