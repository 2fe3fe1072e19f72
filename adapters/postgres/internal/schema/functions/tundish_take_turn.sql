-- tundish_take_turn carries out a storage.OptimisticTurn: it stores what a consumer has done with its jobs, and leases
-- the next ones. The caller holds the inbox's lock. The arguments after _token are the fields of the type
-- tundish_turn_call, and the results are those of tundish_turn_result. An array without elements is NULL.
--
--   _sub to _rules       say who takes the turn, and which rules it has assumed.
--   _granted_after       is the time after which a lease must have been granted by a wrong clock (STO-7).
--   _held…               are the leases that the turn settles or renews, as the consumer knows them.
--   _acked, _notes       are the jobs to ack.
--   _put…                are the leases to store, which replace held ones.
--   _failed…             are the failures to add.
--   _wanted to _next_at  say how many jobs to lease, and on which terms.
--   _candidates          are the items that match a filter, which has judged those from _after to _through. Without a
--                        filter, _through is NULL.
--   _ordered             is true for order by key.
--
--   scan_before          and scan_after are the subscription's positions. scan_after is NULL after a refusal, and a
--                        regular transaction then takes the turn.
--   has_due              says that the queue has a due message, and has_more that another turn may find more jobs.
--   ids to payloads      describe the leased jobs. retries says how many of them, at the start, are retries.
--
-- All checks come before the first write, apart from the acks of an ordered turn. tundish_leases_on and
-- tundish_put_acks explain the queries for leases. The server plans a statement only when it first runs, so this
-- function can name the table line although most schemas lack it.
--
-- Go: turnRow in optimistic_turn.go builds the arguments. The function repeats a consumer's regular turn in package app.
CREATE OR REPLACE FUNCTION tundish_take_turn(
  _token bigint,
  _sub text, _who text, _queue text, _rules text, _now bigint, _granted_after bigint,
  _held bigint[], _held_granted bigint[], _held_until bigint[], _held_attempts bigint[], _acked bigint[], _notes text[],
  _put bigint[], _put_owner text[], _put_granted bigint[], _put_until bigint[], _put_attempts bigint[], _put_parked boolean[],
  _failed bigint[], _failed_attempt bigint[], _failed_at bigint[], _failed_kind text[], _failed_owner text[], _failed_error text[],
  _wanted bigint, _retries_first boolean, _due_since bigint, _max_attempts bigint, _until bigint, _next_at bigint,
  _candidates bigint[], _after bigint, _through bigint, _ordered boolean,
  OUT scan_before bigint, OUT scan_after bigint, OUT has_due boolean, OUT has_more boolean, OUT retries bigint,
  OUT ids bigint[], OUT tries bigint[], OUT creations bigint[], OUT expiries bigint[], OUT keys text[], OUT payloads bytea[])
LANGUAGE plpgsql
SET plan_cache_mode = force_generic_plan SET enable_sort = off SET enable_bitmapscan = off
AS $$
DECLARE
  _subscription_row tid;
  _binding_row tid;
  _rows tid[];           -- of the held leases
  _retry_rows tid[];     -- of the ended leases
  _retried bigint[];     -- their items
  _new bigint[] := '{}'; -- the items that have no lease yet
  _taken bigint;         -- how many of those are leased
  _to bigint;            -- the next position
  _pull bigint;
  _chooses boolean;      -- the turn may lease jobs
  _unusual boolean;

  -- In a schema with lines, leases are replaced in place, because a deletion would free their keys. Otherwise the turn
  -- deletes the old ones, which is faster.
  _in_place boolean;

  -- For order by key
  _has_acked boolean := false;
  _item record;
  _last bigint;
  _seen text[];          -- the keys so far
  _waiting bigint[];     -- the items whose keys are taken
  _first_expired bigint;
BEGIN
  SELECT s.ctid, b.ctid, s.scan, s.scan, 0,
    COALESCE((SELECT at FROM scheduled ORDER BY at LIMIT 1) <= _now, false),
    -- Only a regular turn reports counts, repairs a wrong clock, or parks a job.
    _wanted > 0 AND (
      s.dropped + s.errors + s.parked + b.dropped + b.errors + b.parked > 0
      OR s.scan < _after
      OR (
        SELECT granted FROM lease WHERE subscription = _sub AND NOT parked AND granted > _granted_after
        ORDER BY granted LIMIT 1
      ) IS NOT NULL
      OR (
        SELECT attempts FROM lease
        WHERE subscription = _sub AND NOT parked AND attempts > 0 AND attempts >= _max_attempts AND (until <= _now) IS TRUE
        ORDER BY attempts LIMIT 1
      ) IS NOT NULL),
    ARRAY(
      SELECT ctid FROM lease
      WHERE item = ANY(_held) AND (
        subscription = _sub AND owner = _who AND NOT parked
        AND (item, granted, until, attempts) IN (
          SELECT unnest(_held), unnest(_held_granted), unnest(_held_until), unnest(_held_attempts))
      ) IS TRUE
      ORDER BY item),
    _wanted > 0 AND NOT s.paused, -- SUB-9
    _ordered OR to_regclass('line') IS NOT NULL
  INTO _subscription_row, _binding_row, scan_before, _to, retries, has_due, _unusual, _rows, _chooses, _in_place
  FROM (SELECT ctid, * FROM subscription WHERE name = ANY(ARRAY[_sub]) ORDER BY name DESC LIMIT 1) AS s,
    (SELECT ctid, * FROM binding WHERE subscription = ANY(ARRAY[_sub]) AND subscriber = _who ORDER BY subscription DESC LIMIT 1) AS b
  WHERE s.queue = _queue AND s.rules = _rules;
  IF NOT FOUND OR _unusual OR cardinality(_rows) <> COALESCE(cardinality(_held), 0) THEN
    RETURN;
  END IF;
  IF has_due THEN
    has_due := (SELECT number FROM scheduled WHERE queue = _queue AND at + 0 <= _now ORDER BY at + 0, number LIMIT 1) IS NOT NULL;
  END IF;

  -- An ordered turn stores its acks before it chooses, so that it can lease the jobs that they free.
  IF _ordered AND _acked IS NOT NULL THEN
    WITH stored_acks AS (
      INSERT INTO ack (subscription, item, owner, at, note)
      SELECT _sub, i, _who, _now, COALESCE(n, '') FROM (SELECT unnest(_acked), unnest(_notes)) AS u (i, n)
    ),
    deleted AS (DELETE FROM lease WHERE ctid = ANY(_rows) AND (item = ANY(_acked)) IS TRUE RETURNING granted)
    SELECT LEAST(_due_since, min(granted) - 1), true INTO _due_since, _has_acked FROM deleted;
  END IF;

  -- Choose the next retries and new items. The block ends with _unusual set if one of them has lost its lease, is
  -- missing, has expired or is claimed.
  IF _chooses THEN
    <<choosing>>
    BEGIN
      SELECT array_agg(ctid), array_agg(item), array_agg(attempts + 1), count(*),
        bool_or(owner <> '') -- inbox.Lease.IsLost; only a regular turn records the loss
      INTO _retry_rows, _retried, tries, retries, _unusual
      FROM (
        SELECT ctid, item, owner, attempts FROM lease
        WHERE subscription = _sub AND NOT parked AND until >= _due_since AND until <= _now
        ORDER BY until, item LIMIT _wanted
      ) AS l;
      EXIT choosing WHEN _unusual;

      -- Without new items, the position moves to the queue's newest id, whose item may have been removed.
      IF _ordered THEN
        -- Divide the next items into _new and _waiting, as inbox.LineGate does. A line is read from its end, where no
        -- rows await a vacuum.
        FOR _item IN
          (SELECT id, key, expires FROM item WHERE _through IS NULL AND queue = ANY(ARRAY[_queue]) AND id > scan_before
            ORDER BY queue, id LIMIT _wanted + 1000 /* inbox.LineStep */)
          UNION ALL
          SELECT c, key, expires
          FROM unnest(_candidates) AS c LEFT JOIN LATERAL (SELECT * FROM item WHERE id = c LIMIT 1) AS i ON true
          WHERE c > scan_before
        LOOP
          _last := _item.id;
          IF _item.expires <= _now THEN
            _first_expired := LEAST(_first_expired, _last);
          END IF;
          IF _item.key = ANY(_seen) THEN
            _waiting := _waiting || _last;
            CONTINUE;
          END IF;

          _seen := _seen || _item.key;
          PERFORM FROM line WHERE subscription = _sub AND key = _item.key ORDER BY waits DESC, item DESC LIMIT 1;
          IF FOUND THEN
            _waiting := _waiting || _last;
          ELSE
            _new := _new || _last;
          END IF;
          EXIT WHEN cardinality(_new) > _wanted;
        END LOOP;
        has_more := cardinality(_waiting) >= 1000 /* inbox.LineStep */;
        _through := COALESCE(_through, _last, (SELECT newest FROM queue WHERE name = ANY(ARRAY[_queue]) ORDER BY name DESC LIMIT 1));
      ELSIF _through IS NULL THEN
        _new := ARRAY(SELECT id FROM item WHERE queue = ANY(ARRAY[_queue]) AND id > scan_before ORDER BY queue, id LIMIT _wanted);
        IF cardinality(_new) = 0 THEN
          _through := (SELECT newest FROM queue WHERE name = ANY(ARRAY[_queue]) ORDER BY name DESC LIMIT 1);
        END IF;
      ELSE
        _new := ARRAY(SELECT id FROM unnest(_candidates) AS id WHERE id > scan_before LIMIT _wanted + 1);
      END IF;

      -- The kind that goes first gets as many of the wanted places as it can fill.
      _taken := LEAST(cardinality(_new), CASE WHEN _retries_first THEN _wanted - retries ELSE _wanted END);
      retries := LEAST(retries, _wanted - _taken);
      _to := GREATEST(scan_before, _new[_taken], CASE WHEN _taken = cardinality(_new) THEN _through END);

      -- Move the position up to the first new item that is not taken. Keep in _waiting the items that it passes, unless
      -- they are claimed.
      IF _waiting IS NOT NULL THEN
        _to := GREATEST(_to, (SELECT max(w) FROM unnest(_waiting) AS w WHERE w < _new[_taken + 1]));
        _unusual := _first_expired <= _to;
        EXIT choosing WHEN _unusual;

        _waiting := ARRAY(
          SELECT w FROM unnest(_waiting) AS w
          WHERE w <= _to AND _sub <> ALL(
            ARRAY(SELECT subscription FROM ack WHERE item = ANY(ARRAY[w]) ORDER BY item)
            || ARRAY(SELECT subscription FROM lease WHERE item = ANY(ARRAY[w]) ORDER BY item)));
      END IF;
      _new := _new[:_taken];

      -- Read the chosen items. Beyond a total size, keys and payloads are NULL, and the client reads them after the
      -- commit (PG-6.15).
      IF retries + _taken > 0 THEN
        tries := tries[:retries] || array_fill(1::bigint, ARRAY[_taken::int]);
        SELECT array_agg(id), array_agg(created), array_agg(COALESCE(expires, 0)),
          array_agg(CASE WHEN bytes <= 49152 /* oneshot.MaxAnswerBytes */ THEN key END),
          array_agg(CASE WHEN bytes <= 49152 /* oneshot.MaxAnswerBytes */ THEN payload END),
          count(*) <> retries + _taken
            OR (SELECT item FROM ack WHERE item = ANY(_new) AND (subscription = _sub) IS TRUE ORDER BY item LIMIT 1) IS NOT NULL
            OR (SELECT item FROM lease WHERE item = ANY(_new) AND (subscription = _sub) IS TRUE ORDER BY item LIMIT 1) IS NOT NULL
        INTO ids, creations, expiries, keys, payloads, _unusual
        FROM (
          SELECT i.*, sum(octet_length(payload) + COALESCE(octet_length(key), 0) + 32) OVER (ROWS UNBOUNDED PRECEDING) AS bytes
          FROM (SELECT unnest(_retried[:retries] || _new) AS wanted) AS w,
            LATERAL (SELECT * FROM item WHERE id = wanted LIMIT 1) AS i
        ) AS i
        WHERE (expires <= _now) IS NOT TRUE;
      END IF;
    END;

    -- Once the acks are stored, it is too late to refuse. The turn leases nothing instead, and a later one is refused.
    IF _unusual THEN
      IF NOT _has_acked THEN
        RETURN;
      END IF;
      ids := NULL;
      _waiting := NULL;
      retries := 0;
      _to := scan_before;
      has_more := true;
    END IF;
  END IF;

  scan_after := _to;
  IF _held IS NULL AND ids IS NULL AND _to = scan_before THEN -- there is nothing to store
    RETURN;
  END IF;

  WITH deleted AS (
    DELETE FROM lease
    WHERE ctid = ANY(_rows || _retry_rows[:retries]) AND NOT _has_acked AND (NOT _in_place OR item = ANY(_acked)) IS TRUE
  ),
  stored_acks AS (
    INSERT INTO ack (subscription, item, owner, at, note)
    SELECT _sub, i, _who, _now, COALESCE(n, '') FROM (SELECT unnest(_acked), unnest(_notes)) AS u (i, n)
    WHERE NOT _has_acked
  ),
  stored_token AS (INSERT INTO token (id) VALUES (_token))
  UPDATE counter SET commits = commits + 1, pull = pull + (ids IS NOT NULL)::int
  WHERE ctid = (SELECT ctid FROM counter ORDER BY one DESC LIMIT 1)
  RETURNING pull INTO _pull;

  -- Forget to whom the acked items were shown. Workers never add to that table, so it usually has no pages, and asking
  -- for its size costs less than a search for each item. The inbox's lock keeps others from adding rows.
  IF _acked IS NOT NULL AND pg_relation_size('shown') > 0 THEN
    DELETE FROM shown WHERE ctid = ANY(ARRAY(
      SELECT ctid FROM shown WHERE item = ANY(_acked) AND (subscription = _sub) IS TRUE ORDER BY item));
  END IF;

  IF _waiting IS NOT NULL THEN -- inbox.WaitingLease
    INSERT INTO lease (subscription, item, owner, granted, until, attempts, parked)
    SELECT _sub, unnest(_waiting), '', 0, 253402300799 /* inbox.NoEnd */, 0, false;
  END IF;

  IF _put IS NOT NULL THEN
    IF _in_place THEN
      INSERT INTO lease (subscription, item, owner, granted, until, attempts, parked)
      SELECT _sub, * FROM unnest(_put, _put_owner, _put_granted, _put_until, _put_attempts, _put_parked)
      ON CONFLICT (subscription, item) DO UPDATE SET
        owner = excluded.owner, granted = excluded.granted, until = excluded.until,
        attempts = excluded.attempts, parked = excluded.parked;
    ELSE
      INSERT INTO lease (subscription, item, owner, granted, until, attempts, parked)
      SELECT _sub, * FROM unnest(_put, _put_owner, _put_granted, _put_until, _put_attempts, _put_parked);
    END IF;
  END IF;

  IF _failed IS NOT NULL THEN
    PERFORM tundish_add_failure(_sub, f.item, f.attempt, f.at, f.kind, f.owner, f.error)
    FROM unnest(_failed, _failed_attempt, _failed_at, _failed_kind, _failed_owner, _failed_error)
      AS f (item, attempt, at, kind, owner, error);
  END IF;

  IF _to <> scan_before THEN
    UPDATE subscription SET scan = _to WHERE ctid = _subscription_row;
  END IF;

  -- Record the delivery, and grant the leases.
  IF ids IS NOT NULL THEN
    IF _in_place THEN
      WITH delivered AS (
        INSERT INTO delivery (subscriber, at) VALUES (_who, _now)
        ON CONFLICT (subscriber) DO UPDATE SET at = _now WHERE delivery.at <> _now
      ),
      pulled AS (UPDATE binding SET last_pull = _pull, next_at = _next_at WHERE ctid = _binding_row)
      INSERT INTO lease (subscription, item, owner, granted, until, attempts, parked)
      SELECT _sub, unnest(ids), _who, _now, _until, unnest(tries), false
      ON CONFLICT (subscription, item) DO UPDATE SET
        owner = excluded.owner, granted = excluded.granted, until = excluded.until,
        attempts = excluded.attempts, parked = excluded.parked;
    ELSE
      WITH delivered AS (
        INSERT INTO delivery (subscriber, at) VALUES (_who, _now)
        ON CONFLICT (subscriber) DO UPDATE SET at = _now WHERE delivery.at <> _now
      ),
      pulled AS (UPDATE binding SET last_pull = _pull, next_at = _next_at WHERE ctid = _binding_row)
      INSERT INTO lease (subscription, item, owner, granted, until, attempts, parked)
      SELECT _sub, unnest(ids), _who, _now, _until, unnest(tries), false;
    END IF;
  END IF;
END $$;
