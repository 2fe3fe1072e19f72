-- tundish_group_commit runs a one-shot transaction: it takes the inbox's lock, calls tundish_publish and
-- tundish_take_turn, and commits. It has all its arguments before it takes the lock, so it never holds that while it
-- waits for the client (PG-6.6).
--
-- Through it, all processes share commits (PG-6.16). A caller that finds the lock taken leaves its request in the table
-- tundish_request, and waits for the lock. The first to get it carries out the waiting requests too, and holds the lock
-- through their one sync. The others find their answers.
--
--   _path, _lock     are the search path and the name of the inbox's lock.
--   _patience        is how many milliseconds the caller waits for the lock. Nothing is stored unless the work begins
--                    within that time and by _latest, which is in Unix microseconds.
--   _run, _version   are the server's run (a timeline.RunID) and the schema's version, as the caller assumes them.
--   _oldest_token    is usually NULL. Otherwise older tokens and abandoned requests are deleted first.
--   _shares          is false if the caller only waits for the lock, and commits alone.
--   _times_commit    asks for commit_micros.
--   _is_small        is false if copying the request into the table would cost more than a sync.
--   _publish, _turn  are the two calls. Either may be NULL.
--
--   published        and turned are the results of the calls.
--   failure          is NULL or an SQLSTATE. In that case, nothing is or will be stored.
--   micros           is the server's time. total_micros and commit_micros tell the client whether sharing pays (PG-6.22).
--
-- A procedure that commits can have no SET clause, so each of its transactions begins by applying the settings. They
-- include warnings, because only a warning tells the client that a wait for the standby was cancelled. A transaction
-- that a crash may undo switches synchronous_commit off, and then waits neither for the disk nor for a standby. The
-- variables cannot have the schema's types, because the search path is not set yet when they are declared.
--
-- Go: DB.OneShot in internal/db/oneshot.go.
CREATE OR REPLACE PROCEDURE tundish_group_commit(
  _path text, _patience integer, _lock text, _run text, _version bigint, _latest bigint,
  _token bigint, _oldest_token bigint, _shares boolean, _times_commit boolean, _is_small boolean,
  _publish tundish_publish_call, _turn tundish_turn_call,
  OUT published record, OUT turned record, OUT failure text,
  OUT micros bigint, OUT total_micros bigint, OUT commit_micros bigint)
LANGUAGE plpgsql
AS $$
DECLARE
  unused text;
  _arrived bigint;
  _commit_began bigint;
  _own record;         -- the caller's row of tundish_request
  _was_served boolean; -- another caller has carried out the request
BEGIN
  IF current_setting('transaction_isolation') <> 'read committed' THEN
    COMMIT;
    SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
  END IF;

  -- The caller waits for this cleanup, so it deletes a limited number of tokens. A request is abandoned if its caller's
  -- statement was cancelled, or its server process was terminated.
  IF _oldest_token IS NOT NULL THEN
    unused := concat(
      set_config('search_path', _path, true), set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true),
      set_config('lock_timeout', _patience::text, true), set_config('synchronous_commit', 'on', true),
      set_config('client_min_messages', 'warning', true));
    DELETE FROM token WHERE ctid = ANY(ARRAY(
      SELECT ctid FROM token WHERE id < _oldest_token ORDER BY id LIMIT 4096 FOR UPDATE SKIP LOCKED));
    _arrived := (date_part('epoch', clock_timestamp()) * 1000000)::bigint;
    DELETE FROM tundish_request WHERE ctid = ANY(ARRAY(
      SELECT ctid FROM tundish_request WHERE arrived < _arrived - 60 * 1000000 FOR UPDATE SKIP LOCKED));
    unused := set_config('synchronous_commit', 'off', true);
    COMMIT AND CHAIN;
  END IF;

  unused := concat(
    set_config('search_path', _path, true), set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true),
    set_config('lock_timeout', _patience::text, true), set_config('synchronous_commit', 'on', true),
    set_config('client_min_messages', 'warning', true));
  IF NOT _shares THEN
    unused := pg_advisory_xact_lock(1953853028 /* schema.LockClass */, hashtext(_lock))::text;
  END IF;

  IF NOT _shares OR pg_try_advisory_xact_lock(1953853028 /* schema.LockClass */, hashtext(_lock)) THEN
    -- This fails with no_data_found unless the caller's assumptions hold. A regular transaction then finds out why.
    SELECT '' INTO STRICT unused FROM tundish
    WHERE version = _version
      AND concat(pg_postmaster_start_time(), ' ', tableoid, ' ', pg_relation_filepath('pg_catalog.pg_class')) = _run
      AND (date_part('epoch', clock_timestamp()) * 1000000)::bigint <= _latest;

    -- The last call stores the token.
    IF _publish._now IS NOT NULL THEN
      published := tundish_publish(CASE WHEN _turn._now IS NULL THEN _token END,
        _publish._receipt, _publish._now, _publish._plain_room,
        _publish._state_names, _publish._states, _publish._changed_names, _publish._changed_states,
        _publish._queues, _publish._ends, _publish._release_bytes, _publish._max_age, _publish._room, _publish._keep,
        _publish._after, _publish._after_spared, _publish._sparing, _publish._while_young,
        _publish._at, _publish._made, _publish._expires, _publish._dedupes, _publish._renews,
        _publish._keys, _publish._keyless, _publish._payloads);
    END IF;
    IF _turn._now IS NOT NULL THEN
      turned := tundish_take_turn(_token,
        _turn._sub, _turn._who, _turn._queue, _turn._rules, _turn._now, _turn._granted_after,
        _turn._held, _turn._held_granted, _turn._held_until, _turn._held_attempts, _turn._acked, _turn._notes,
        _turn._put, _turn._put_owner, _turn._put_granted, _turn._put_until, _turn._put_attempts, _turn._put_parked,
        _turn._failed, _turn._failed_attempt, _turn._failed_at, _turn._failed_kind, _turn._failed_owner, _turn._failed_error,
        _turn._wanted, _turn._retries_first, _turn._due_since, _turn._max_attempts, _turn._until, _turn._next_at,
        _turn._candidates, _turn._after, _turn._through, _turn._ordered);
    END IF;
  ELSE
    -- The lock is taken, so leave the request for whoever gets it next.
    _arrived := (date_part('epoch', clock_timestamp()) * 1000000)::bigint;
    IF _is_small THEN
      INSERT INTO tundish_request (arrived, token, latest, version, run, publish, turn)
      VALUES (_arrived, _token, LEAST(_latest, _arrived + _patience * 1000), _version, _run, _publish, _turn);
      unused := set_config('synchronous_commit', 'off', true);
      COMMIT AND CHAIN;
      unused := concat(
        set_config('search_path', _path, true), set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true),
        set_config('lock_timeout', _patience::text, true), set_config('synchronous_commit', 'on', true),
        set_config('client_min_messages', 'warning', true));
    END IF;

    -- From here on, another caller may carry out the request. So any error becomes TU003, which means that the outcome
    -- is undecided. The client then looks for the token.
    BEGIN
      BEGIN
        unused := pg_advisory_xact_lock(1953853028 /* schema.LockClass */, hashtext(_lock))::text;
      EXCEPTION WHEN lock_not_available THEN
        failure := SQLSTATE;
        unused := set_config('lock_timeout', '5s', true);
      END;

      -- After a timeout, this withdraws the request. But if another caller is serving it just then, the row is locked,
      -- and that caller's commit decides.
      IF _is_small THEN
        DELETE FROM tundish_request WHERE arrived = _arrived AND token = _token
        RETURNING served, publish_answer, turn_answer INTO STRICT _own;
        _was_served := _own.served;
      END IF;

      IF _was_served THEN
        -- ROW removes the type's name from an answer, which the procedure could not return otherwise.
        IF _publish._now IS NOT NULL THEN
          published := ROW((_own.publish_answer).*);
        END IF;
        IF _turn._now IS NOT NULL THEN
          turned := ROW((_own.turn_answer).*);
        END IF;
        failure := NULL;
      ELSIF failure IS NULL THEN
        -- Carry out the caller's own request as above, and then the waiting ones.
        BEGIN
          SELECT '' INTO STRICT unused FROM tundish
          WHERE version = _version
            AND concat(pg_postmaster_start_time(), ' ', tableoid, ' ', pg_relation_filepath('pg_catalog.pg_class')) = _run
            AND (date_part('epoch', clock_timestamp()) * 1000000)::bigint <= _latest;

          IF _publish._now IS NOT NULL THEN
            published := tundish_publish(CASE WHEN _turn._now IS NULL THEN _token END,
              _publish._receipt, _publish._now, _publish._plain_room,
              _publish._state_names, _publish._states, _publish._changed_names, _publish._changed_states,
              _publish._queues, _publish._ends, _publish._release_bytes, _publish._max_age, _publish._room, _publish._keep,
              _publish._after, _publish._after_spared, _publish._sparing, _publish._while_young,
              _publish._at, _publish._made, _publish._expires, _publish._dedupes, _publish._renews,
              _publish._keys, _publish._keyless, _publish._payloads);
          END IF;
          IF _turn._now IS NOT NULL THEN
            turned := tundish_take_turn(_token,
              _turn._sub, _turn._who, _turn._queue, _turn._rules, _turn._now, _turn._granted_after,
              _turn._held, _turn._held_granted, _turn._held_until, _turn._held_attempts, _turn._acked, _turn._notes,
              _turn._put, _turn._put_owner, _turn._put_granted, _turn._put_until, _turn._put_attempts, _turn._put_parked,
              _turn._failed, _turn._failed_attempt, _turn._failed_at, _turn._failed_kind, _turn._failed_owner, _turn._failed_error,
              _turn._wanted, _turn._retries_first, _turn._due_since, _turn._max_attempts, _turn._until, _turn._next_at,
              _turn._candidates, _turn._after, _turn._through, _turn._ordered);
          END IF;

          -- The 10 ms allow for callers that have arrived earlier, but have asked for the lock later.
          PERFORM tundish_serve_requests(_arrived - 10000, _arrived + _patience * 1000, _run, _version);
        EXCEPTION WHEN OTHERS THEN
          failure := SQLSTATE;
        END;
      END IF;

      IF _was_served OR failure IS NOT NULL THEN
        unused := set_config('synchronous_commit', 'off', true);
      END IF;
    EXCEPTION WHEN OTHERS THEN
      RAISE SQLSTATE 'TU003' USING MESSAGE = SQLERRM;
    END;

    -- A served caller waits for the standby itself, without the lock, because the other caller's wait may have been
    -- cancelled (PG-3.4). Locking the token gives the commit something to write to the log. A request without a token
    -- has stored nothing that its caller reports.
    IF _was_served AND current_setting('synchronous_standby_names') <> '' THEN
      COMMIT AND CHAIN;
      unused := concat(
        set_config('search_path', _path, true), set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true),
        set_config('lock_timeout', _patience::text, true), set_config('synchronous_commit', 'on', true),
        set_config('client_min_messages', 'warning', true));
      BEGIN
        PERFORM FROM token WHERE id = _token FOR KEY SHARE;
      EXCEPTION WHEN OTHERS THEN
        RAISE SQLSTATE 'TU003' USING MESSAGE = SQLERRM;
      END;
    END IF;
  END IF;

  -- Committing here frees the lock before the answer is sent. But statement_timeout would cancel this commit's wait for
  -- the standby, and readers would then see what a failover can take away (PG-6.17). A running statement cannot stop
  -- its timer. So with a timeout, the server commits after the call, in the same round trip and without the timer. It
  -- also does so without _times_commit, because that is faster. Only a commit that may have something to sync is timed.
  IF _times_commit AND current_setting('statement_timeout') = '0' THEN
    IF _was_served IS NOT TRUE AND failure IS NULL AND pg_current_xact_id_if_assigned() IS NOT NULL THEN
      _commit_began := (date_part('epoch', clock_timestamp()) * 1000000)::bigint;
    END IF;
    COMMIT;
  END IF;

  micros := (date_part('epoch', clock_timestamp()) * 1000000)::bigint;
  commit_micros := COALESCE(micros - _commit_began, 0);
  total_micros := micros - (date_part('epoch', statement_timestamp()) * 1000000)::bigint;
END $$;
