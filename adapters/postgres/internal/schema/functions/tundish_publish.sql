-- tundish_publish carries out a storage.OptimisticPublish. The caller holds the inbox's lock. The arguments after _token
-- are the fields of the type tundish_publish_call, and the results are those of tundish_publish_result.
--
--   _token           is stored to show that the commit happened (PG-3). It is NULL if a turn follows and stores it.
--   _receipt         names the client's row of tundish_receipt, which keeps the results in case the answer is lost
--                    (PG-3.1). It is NULL if there are no messages.
--   _plain_room      is set only for a plain request: one queue, no delay, dedupe id or expiry, and no limit that
--                    removes items soon. If the queue has at most that many items, the new ones fit without a removal.
--   _state_names     are the states from which the caller has computed the request, and _states are those that exist.
--                    Each is a text with the version, the expiry, the data in base64 and the name.
--   _changed_names   are the states to replace or delete, and _changed_states are their new values.
--   _queues          and the arrays up to _while_young have an element for each queue. _ends has the index of each
--                    queue's last message.
--   _at              and the arrays after it have an element for each message, or are NULL if all would be empty. If
--                    only some messages have keys, _keyless has the indexes of the others.
--
--   results          has three numbers for each message: its item, its scheduled number, and 1 for a duplicate. After
--                    the shortcut for plain requests, it has only the first id.
--   outcomes         has seven numbers for each queue: the released messages, and the result of tundish_trim_queue. It
--                    is NULL after a refusal, and a regular transaction then publishes the messages.
--   states           has the present states if they differ from _states. They are left out if they are large, because
--                    all writers wait while they are copied (PG-6.15).
--
-- Go: publishRow in optimistic.go builds the arguments. The function repeats the regular publish of package app.
CREATE OR REPLACE FUNCTION tundish_publish(
  _token bigint,
  _receipt text, _now bigint, _plain_room bigint,
  _state_names text[], _states text[], _changed_names text[], _changed_states text[],
  _queues text[], _ends bigint[], _release_bytes bigint[], _max_age bigint[], _room bigint[], _keep bigint[],
  _after bigint[], _after_spared bigint[], _sparing boolean[], _while_young text[],
  _at bigint[], _made bigint[], _expires bigint[], _dedupes text[], _renews boolean[],
  _keys text[], _keyless bigint[], _payloads bytea[],
  OUT results bigint[], OUT outcomes bigint[], OUT states text[])
LANGUAGE plpgsql
SET plan_cache_mode = force_generic_plan SET enable_sort = off SET enable_bitmapscan = off
AS $$
DECLARE
  _counter_row tid;
  _last_item bigint;
  _last_number bigint;  -- of a scheduled message
  _earliest_due bigint; -- in any queue; NULL if nothing is scheduled
  _any_expired boolean; -- in any queue
  _added bigint;        -- the queue's new items
  _kept bigint;         -- all its items, including those
  _seq bigint;          -- of its previous item
BEGIN
  IF _keyless IS NOT NULL THEN
    FOR n IN 1..cardinality(_keyless) LOOP
      _keys[_keyless[n]] := NULL;
    END LOOP;
  END IF;

  SELECT ctid, item, scheduled,
    NULLIF(ARRAY(
      SELECT concat(version, ' ', expires, ' ', replace(encode(data, 'base64'), E'\n', ''), ' ', name)
      FROM tundish_state WHERE name = ANY(_state_names) ORDER BY name
    ), _states),
    (SELECT at FROM scheduled ORDER BY at LIMIT 1),
    (SELECT expires FROM item WHERE expires IS NOT NULL ORDER BY expires LIMIT 1) <= _now
  INTO _counter_row, _last_item, _last_number, states, _earliest_due, _any_expired
  FROM counter ORDER BY one DESC LIMIT 1;
  IF states IS NOT NULL THEN
    IF octet_length(states::text) > 49152 /* oneshot.MaxAnswerBytes */ THEN
      states := NULL;
    END IF;
    RETURN;
  END IF;

  -- Refuse if a delay has begun by a wrong clock (STO-7).
  IF _earliest_due IS NOT NULL THEN
    IF (SELECT made FROM scheduled WHERE delayed AND made > _now + 60 /* inbox.clockSlack */ ORDER BY made LIMIT 1) IS NOT NULL THEN
      RETURN;
    END IF;
  END IF;

  -- The commonest request needs no rule, and this shortcut holds the lock for less time. It applies unless the queue is
  -- new or full. The token's xmin finds the items after a lost answer, so they need no receipt.
  IF _plain_room IS NOT NULL AND _any_expired IS NOT TRUE AND (_earliest_due IS NULL OR _earliest_due > _now AND _keys IS NULL) THEN
    _added := cardinality(_payloads);
    UPDATE queue SET kept = kept + _added, newest = _last_item + _added, next_seq = next_seq + _added
    WHERE ctid = (SELECT ctid FROM queue WHERE name = ANY(ARRAY[_queues[1]]) ORDER BY name DESC LIMIT 1) AND kept <= _plain_room
    RETURNING kept, next_seq - _added INTO _kept, _seq;

    IF FOUND THEN
      UPDATE counter SET commits = commits + 1, item = item + _added WHERE ctid = _counter_row;
      INSERT INTO token (id) VALUES (_token);
      INSERT INTO item (id, queue, seq, created, key, payload)
      SELECT _last_item + n, _queues[1], _seq + n, _now, _keys[n], _payloads[n]
      FROM (SELECT generate_series(1, _added::int) AS n) AS places;

      results := ARRAY[_last_item + 1];
      outcomes := ARRAY[0, _kept, 0, 0, 0, 0, 0];
      RETURN;
    END IF;
  END IF;

  -- All other requests run in this subtransaction. Raising TU001 refuses the request, and undoes all that the block has
  -- written. The block catches that error, so the server does not log it.
  DECLARE
    _queue text;
    _first int := 1;    -- the index of the queue's first message
    _before_all bigint := _last_item; -- the last id before the request's new items
    _before bigint;     -- the last id before the queue's new items
    _due bigint[];      -- the scheduled messages to release
    _is_full boolean;   -- they reach a limit, so more may be due
    _chosen int[];      -- the indexes of the messages that become items
    _has_items boolean; -- some message has no delay, though it may be a duplicate
    _server_now bigint; -- in Unix seconds
    _item bigint;
    _number bigint;
    _new_dedupes bigint := 0;
    _trim bigint[];
  BEGIN
    FOR q IN 1..cardinality(_queues) LOOP
      _queue := _queues[q];
      _before := _last_item;

      -- Choose the due messages (inbox.DueBy.Has), and reserve their ids. Point their dedupe records to those ids, and
      -- mark the messages that they overtake.
      _due := '{}';
      IF _earliest_due <= _now THEN
        SELECT COALESCE(array_agg(number), '{}'), count(*) = 500 /* inbox.MaxRelease */ OR sum(bytes) >= _release_bytes[q]
        INTO _due, _is_full
        FROM (
          SELECT number, bytes, sum(bytes) OVER (ROWS UNBOUNDED PRECEDING) - bytes AS earlier_bytes
          FROM (
            SELECT number, octet_length(payload) AS bytes FROM scheduled WHERE queue = _queue AND at + 0 <= _now
            ORDER BY at + 0, number LIMIT 500 /* inbox.MaxRelease */
          ) AS due
        ) AS due
        WHERE earlier_bytes < GREATEST(_release_bytes[q], 1);

        -- Refuse if a message with a key would overtake a backlog (LIB-18.8), as Inbox.blockFollowers does.
        IF _is_full AND cardinality(array_remove(_keys[_first:_ends[q]], NULL)) > 0 THEN
          IF (
            SELECT number FROM scheduled
            WHERE queue = _queue AND at + 0 <= _now AND number >= 8725724278030336 /* storage.FirstLocklessNumber */
            ORDER BY at + 0 DESC, number DESC LIMIT 1
          ) <> ALL(_due) THEN
            RAISE SQLSTATE 'TU001';
          END IF;
        END IF;

        IF _due <> '{}' THEN
          IF _release_bytes[q] = 0 THEN
            RAISE SQLSTATE 'TU001';
          END IF;
          _last_item := _last_item + cardinality(_due);

          WITH due AS MATERIALIZED (SELECT number, dedupe, key, made FROM scheduled WHERE number = ANY(_due) ORDER BY number),
          repointed AS (
            UPDATE dedupe SET item = _before + array_position(_due, scheduled), scheduled = 0
            WHERE ctid = ANY(ARRAY(
              SELECT r.ctid
              FROM due, LATERAL (SELECT ctid, scheduled FROM dedupe WHERE queue = _queue AND id = due.dedupe LIMIT 1) AS r
              WHERE due.dedupe <> '' AND r.scheduled = due.number))
          )
          UPDATE scheduled SET delayed = true, made = 1 /* storage.OvertakenMadeAt */
          WHERE ctid = ANY(ARRAY(
            SELECT s.ctid
            FROM (SELECT key, max(number) AS newest FROM due WHERE key IS NOT NULL AND made <> 1 GROUP BY key) AS k,
            LATERAL (
              SELECT ctid FROM scheduled
              WHERE queue = _queue AND key = k.key AND (made <> 1) = true AND (number < k.newest AND number <> ALL(_due)) IS TRUE
              OFFSET 0
            ) AS s));
        END IF;
      END IF;

      -- Unless a message is a duplicate, it is scheduled, or it gets an id and joins _chosen.
      _chosen := NULL;
      _has_items := false;
      FOR n IN _first.._ends[q] LOOP
        IF _at[n] <> 0 THEN
          _item := 0;
          _number := _last_number + 1;
        ELSE
          _item := _last_item + 1;
          _number := 0;
          _has_items := true;
        END IF;

        -- A record is replaced once it is outdated. The condition repeats inbox.Dedupe.HoldsFor.
        IF _dedupes[n] <> '' THEN
          INSERT INTO dedupe AS d (queue, id, item, scheduled, at) VALUES (_queue, _dedupes[n], _item, _number, _now)
          ON CONFLICT (queue, id) DO UPDATE SET item = _item, scheduled = _number, at = _now
          WHERE COALESCE((
            SELECT CASE
              WHEN s.made = 1 /* storage.OvertakenMadeAt */ AND _made[n] <> 0 AND d.at <= s.at - 86400 /* inbox.DedupeTTL */
                THEN _now >= s.at - 60 /* inbox.DedupeMargin */
              WHEN abs(d.at - _now) < 86400 /* inbox.DedupeTTL */ THEN false
              WHEN s.delayed AND s.made <> 1 /* storage.OvertakenMadeAt */ THEN _now >= s.at - 60 /* inbox.DedupeMargin */
              ELSE _now >= s.at
            END
            FROM scheduled AS s
            WHERE d.scheduled <> 0 AND s.number = d.scheduled AND (s.queue = d.queue AND s.dedupe = d.id) IS TRUE LIMIT 1
          ), abs(d.at - _now) >= 86400 /* inbox.DedupeTTL */);

          IF NOT FOUND THEN
            IF _renews[n] THEN
              UPDATE dedupe SET at = _now WHERE queue = _queue AND id = _dedupes[n];
            END IF;
            results := results || (SELECT ARRAY[item, scheduled, 1] FROM dedupe WHERE queue = _queue AND id = _dedupes[n]);
            CONTINUE;
          END IF;
          _new_dedupes := _new_dedupes + 1;
        END IF;

        -- The message overtakes the scheduled ones with its key. But _now is the caller's estimate, which can lag. So
        -- refuse if one of those awaits only its id by the server's clock (LIB-18.8).
        IF _keys[n] IS NOT NULL AND (_earliest_due IS NOT NULL OR _number <> 0) THEN
          _server_now := floor(date_part('epoch', clock_timestamp()));
          IF _server_now > _now THEN
            IF (
              SELECT number FROM scheduled
              WHERE queue = _queue AND key = _keys[n] AND number >= 8725724278030336 /* storage.FirstLocklessNumber */
                AND (at > _now AND at <= _server_now) IS TRUE
              ORDER BY (made <> 1) DESC, number DESC LIMIT 1
            ) IS NOT NULL THEN
              RAISE SQLSTATE 'TU001';
            END IF;
          END IF;

          UPDATE scheduled SET delayed = true, made = 1 /* storage.OvertakenMadeAt */
          WHERE queue = _queue AND key = _keys[n] AND (made <> 1) = true AND (number <> ALL(_due)) IS TRUE;
        END IF;

        IF _number = 0 THEN
          _last_item := _item;
          _chosen := _chosen || n;
        ELSE
          _last_number := _number;
          _earliest_due := LEAST(_earliest_due, _at[n]);
          INSERT INTO scheduled (number, queue, at, made, delayed, expires, dedupe, key, payload)
          VALUES (_number, _queue, _at[n], _made[n], _made[n] <> 0, COALESCE(_expires[n], 0), COALESCE(_dedupes[n], ''),
            _keys[n], _payloads[n]);
        END IF;
        results := results || ARRAY[_item, _number, 0];
      END LOOP;
      _first := _ends[q] + 1;

      -- Store _due and then _chosen as items, and apply the queue's limits.
      _added := _last_item - _before;
      _trim := '{0,0,0,0,0,0}';
      IF _added > 0 THEN
        IF _has_items AND _chosen IS NULL THEN -- only due messages were added, so other limits may apply
          RAISE SQLSTATE 'TU001';
        END IF;

        UPDATE queue SET kept = kept + _added, newest = _last_item, next_seq = next_seq + _added
        WHERE ctid = (SELECT ctid FROM queue WHERE name = ANY(ARRAY[_queue]) ORDER BY name DESC LIMIT 1)
        RETURNING kept, next_seq - _added INTO _kept, _seq;
        IF NOT FOUND THEN
          INSERT INTO queue (name, kept, newest, next_seq) VALUES (_queue, _added, _last_item, _added)
          RETURNING kept, 0 INTO _kept, _seq;
        END IF;

        IF _due <> '{}' THEN
          WITH released AS (
            DELETE FROM scheduled WHERE number = ANY(_due)
            RETURNING array_position(_due, number) AS place, expires, key, payload
          )
          INSERT INTO item (id, queue, seq, created, expires, key, payload)
          SELECT _before + place, _queue, _seq + place, _now, NULLIF(expires, 0), key, payload FROM released;
        END IF;
        INSERT INTO item (id, queue, seq, created, expires, key, payload)
        SELECT _before + place, _queue, _seq + place, _now, NULLIF(_expires[i], 0), _keys[i], _payloads[i]
        FROM (SELECT unnest(_chosen) AS i, generate_series(cardinality(_due) + 1, _added::int) AS place) AS chosen;

        _trim[1] := _kept;
        IF _kept > _room[q] OR _max_age[q] > 0 OR _any_expired THEN
          _trim := tundish_trim_queue(_queue, _now, _before, _added, _kept, _any_expired, _max_age[q], _room[q], _keep[q],
            _after[q], _after_spared[q], _sparing[q], NULLIF(_while_young[q], '')::json);
        END IF;
      END IF;
      outcomes := outcomes || cardinality(_due)::bigint || _trim;
    END LOOP;
    IF results IS NULL AND _last_item = _before_all THEN
      RETURN;
    END IF;

    -- Delete outdated dedupe records, as Writer.ForgetDedupes in internal/inbox/dedupe.go does.
    IF _new_dedupes > 0 THEN
      WITH d AS (
        DELETE FROM dedupe WHERE ctid = ANY(ARRAY(
          SELECT ctid FROM dedupe WHERE at < _now - 86400 /* inbox.DedupeTTL */
          ORDER BY at LIMIT _new_dedupes + 1000 /* inbox.MaxRemoval */ - 1))
        RETURNING queue, id, item, scheduled
      )
      INSERT INTO dedupe (queue, id, item, scheduled, at)
      SELECT d.*, extended.at
      FROM d, LATERAL (
        SELECT s.at - 86400 /* inbox.DedupeTTL */
          - CASE WHEN s.delayed AND s.made <> 1 /* storage.OvertakenMadeAt */ THEN 60 /* inbox.DedupeMargin */ ELSE 0 END AS at
        FROM scheduled AS s
        WHERE d.scheduled <> 0 AND s.number = d.scheduled AND (s.queue = d.queue AND s.dedupe = d.id) IS TRUE LIMIT 1
      ) AS extended
      WHERE d.scheduled <> 0 AND extended.at >= _now - 86400 /* inbox.DedupeTTL */;
    END IF;

    IF _changed_names IS NOT NULL THEN
      DELETE FROM tundish_state WHERE name = ANY(_changed_names);
      INSERT INTO tundish_state (name, version, expires, data)
      SELECT field[4], field[1]::bigint, field[2]::bigint, decode(field[3], 'base64')
      FROM unnest(_changed_states) AS state, regexp_match(state, '^([^ ]*) ([^ ]*) ([^ ]*) (.*)$') AS field;
    END IF;

    -- This also runs for a duplicate, whose commit must wait for a synchronous standby too (PG-3.4). A receipt is kept
    -- for ten minutes after its last use, and a client's first receipt deletes those that have expired.
    WITH counted AS (
      UPDATE counter SET commits = commits + 1, item = _last_item, scheduled = _last_number WHERE ctid = _counter_row
    ),
    stored_token AS (INSERT INTO token (id) SELECT _token WHERE _token IS NOT NULL)
    UPDATE tundish_receipt SET token = _token, expires = _now + 600, results = tundish_publish.results
    WHERE ctid = (SELECT ctid FROM tundish_receipt WHERE client = ANY(ARRAY[_receipt]) ORDER BY client DESC LIMIT 1);
    IF NOT FOUND AND _receipt IS NOT NULL THEN
      DELETE FROM tundish_receipt WHERE ctid = ANY(ARRAY(SELECT ctid FROM tundish_receipt WHERE expires <= _now ORDER BY client));
      INSERT INTO tundish_receipt (client, token, expires, results) VALUES (_receipt, _token, _now + 600, results);
    END IF;
  EXCEPTION WHEN SQLSTATE 'TU001' THEN
    outcomes := NULL;
  END;
END $$;
