-- tundish_serve_requests carries out the waiting requests that have arrived since _since, but begins none after the
-- caller's own time _until. Both are Unix microseconds. Starting at _since skips the deleted rows that an old snapshot
-- keeps. The caller holds the inbox's lock, and has verified _run and _version.
--
-- It serves at most 30 requests, which keeps a commit within the 64 subtransactions that the server caches. Beyond that,
-- all snapshots become slower. The caller takes three, and each other request up to two.
--
-- Go: no code calls it; tundish_group_commit does.
CREATE OR REPLACE FUNCTION tundish_serve_requests(_since bigint, _until bigint, _run text, _version bigint)
RETURNS void
LANGUAGE plpgsql
SET plan_cache_mode = force_generic_plan SET enable_sort = off SET enable_bitmapscan = off
AS $$
DECLARE
  _tried tid[] := '{}';

  -- The cursor locks one row at a time, so later requests can still be withdrawn.
  waiting CURSOR FOR
    SELECT ctid, token, publish, turn FROM tundish_request
    WHERE arrived >= _since AND NOT served AND ctid <> ALL(_tried) AND run = _run AND version = _version
      AND (date_part('epoch', clock_timestamp()) * 1000000)::bigint <= LEAST(latest, _until)
    ORDER BY arrived LIMIT 30 - cardinality(_tried)
    FOR UPDATE SKIP LOCKED;
BEGIN
  -- Open the cursor again until it finds nothing, so that those who arrive meanwhile do not wait for a second sync.
  LOOP
    FOR r IN waiting LOOP
      DECLARE
        _token bigint := r.token;
        _publish tundish_publish_call := r.publish;
        _turn tundish_turn_call := r.turn;
        published tundish_publish_result;
        turned tundish_turn_result;
      BEGIN
        _tried := _tried || r.ctid;

        -- Each request is a subtransaction, so that it fails alone, and its token's xmin finds only its own rows. One
        -- that fails stays in the table, and its caller tries it when it gets the lock.
        BEGIN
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
        EXCEPTION WHEN OTHERS THEN
          CONTINUE;
        END;

        UPDATE tundish_request
        SET served = true, publish = NULL, turn = NULL, publish_answer = published, turn_answer = turned
        WHERE ctid = r.ctid;
      END;
    END LOOP;
    EXIT WHEN NOT FOUND;
  END LOOP;
END $$;
