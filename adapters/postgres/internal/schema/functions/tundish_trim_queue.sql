-- tundish_trim_queue applies a queue's retention limits for tundish_publish. The queue has _kept items, of which those
-- after the id _before are new. It removes items that everybody has finished with, and drops the jobs of absent workers
-- whose subscriptions would deliver every item. It refuses, by raising TU001, if any other item would have to be counted
-- as dropped, if an item would have to be parked, or if a dead letter's removal deserves a warning. Unlike Go, it
-- ignores fields of the rules that it does not know.
--
-- The arguments from _max_age on are the fields of a storage.QueuePublish. It returns six numbers: the items that are
-- left, those that the count limit has removed, 1 if the queue has a subscription, and the three fields of the next
-- retention.Step.
--
-- Go: it repeats what package app/internal/retain does with retention.Bounds. The steps below name their rules.
CREATE OR REPLACE FUNCTION tundish_trim_queue(
  _queue text, _now bigint, _before bigint, _added bigint, _kept bigint, _any_expired boolean,
  _max_age bigint, _room bigint, _keep bigint, _after bigint, _after_spared bigint, _sparing boolean, _while_young json)
RETURNS bigint[]
LANGUAGE plpgsql
SET plan_cache_mode = force_generic_plan SET enable_sort = off SET enable_bitmapscan = off
AS $$
DECLARE
  _most bigint := LEAST(_added + 250 /* inbox.Removal(0) */, 1000 /* inbox.MaxRemoval */);
  _outdated bigint[] := '{}'; -- the items that are too old or have expired
  _oldest bigint[] := '{}';   -- the items over the count limit
  _removed bigint[];
  _highest bigint;            -- of _removed
  _count bigint;              -- the items that count toward the limit
  _decided bigint;            -- how many items the count limit removes or spares
  _through bigint;            -- the last of those
  _stop bigint;
  _has_leases boolean;
  _unusual boolean;

  -- The queue's readers
  _subscribed boolean;
  _floor bigint;              -- the lowest position of an active reader
  _dropped_after bigint;      -- the lowest scan of a share-one subscription that would deliver every item
  _unread_after bigint;       -- the lowest position of the other readers
  _holding text[];            -- the subscriptions whose leases keep their items
  _subscription_rows tid[];
  _binding_rows tid[];

  -- The queue's retention.Spared record
  _record json;
  _newly_spared bigint[];
  _spared_through bigint := 0;
  _spared_count bigint := 0;
  _since bigint := _now;
  _renewed_through bigint := 0;
  _still_spared bigint := 0;
  _last_parked bigint := 0;
BEGIN
  IF _max_age > 0 THEN
    _outdated := ARRAY(
      SELECT id FROM item WHERE queue = ANY(ARRAY[_queue]) AND created < _now - _max_age
      ORDER BY queue, created, id LIMIT _most);
  END IF;
  IF _any_expired THEN
    _outdated := _outdated || ARRAY(
      SELECT id
      FROM (SELECT id FROM item WHERE queue = _queue AND expires + 0 <= _now ORDER BY expires + 0, id LIMIT _most) AS expired
      WHERE id <> ALL(_outdated));
    IF cardinality(_outdated) > _most AND _max_age > 0 THEN
      RAISE SQLSTATE 'TU001';
    END IF;
  END IF;
  _count := _kept - cardinality(_outdated);
  IF _outdated = '{}' AND _count <= _room THEN
    RETURN ARRAY[_kept, 0, 0, 0, 0, 0];
  END IF;

  -- Find how far the readers have come, as inbox.Hold does. The recursive queries search the index again for each row,
  -- and so skip the older versions of the previous one (PG-6.19).
  SELECT min(at) FILTER (WHERE active), min(at) FILTER (WHERE takes_all), min(at) FILTER (WHERE NOT active AND NOT takes_all),
    count(*) > 0, bool_or(unusual),
    array_agg(name) FILTER (WHERE active AND share = 'one'), array_agg(subscription_row), array_agg(binding_row)
  INTO _floor, _dropped_after, _unread_after, _subscribed, _unusual, _holding, _subscription_rows, _binding_rows
  FROM (
    SELECT s.row_id AS subscription_row, b.row_id AS binding_row, s.name, share,
      CASE share WHEN 'one' THEN s.scan ELSE b.position END AS at,
      COALESCE(b.next_at <> -1 /* inbox.Suspended */, false) AS active,
      share = 'one' AND NOT may_reject AS takes_all,
      share IS NULL OR share = 'one' /* inbox.One */ AND (
        b.judged_through <> 0
        OR ( -- the last attempt of a job has ended
          SELECT attempts FROM lease
          WHERE subscription = s.name AND NOT parked AND attempts > 0 AND attempts >= s.most
            AND (until <= _now OR granted > _now + 60 /* inbox.clockSlack */) IS TRUE
          ORDER BY attempts LIMIT 1
        ) IS NOT NULL
      ) AS unusual
    FROM (
      WITH RECURSIVE previous AS (
        (SELECT ctid AS row_id, * FROM subscription WHERE queue = ANY(ARRAY[_queue]) ORDER BY queue DESC, name DESC LIMIT 1)
        UNION ALL
        SELECT n.* FROM previous, LATERAL (
          SELECT ctid AS row_id, * FROM subscription WHERE queue = ANY(ARRAY[_queue]) AND name < previous.name
          ORDER BY queue DESC, name DESC LIMIT 1) AS n
      )
      SELECT row_id, name, scan, rules::json->>'share' AS share, (rules::json->>'max_attempts')::bigint AS most,
        (rules::json->>'filter' <> '') IS TRUE OR (rules::json->>'select' = 'latest_per_key' /* inbox.LatestPerKey */) IS TRUE
          OR starts_with(_queue, 'mail:' /* inbox.mailboxPrefix */) AS may_reject
      FROM previous OFFSET 0
    ) AS s
    LEFT JOIN LATERAL (
      WITH RECURSIVE previous AS (
        (SELECT ctid AS row_id, * FROM binding WHERE subscription = ANY(ARRAY[s.name])
          ORDER BY subscription DESC, subscriber DESC LIMIT 1)
        UNION ALL
        SELECT n.* FROM previous, LATERAL (
          SELECT ctid AS row_id, * FROM binding WHERE subscription = ANY(ARRAY[s.name]) AND subscriber < previous.subscriber
          ORDER BY subscription DESC, subscriber DESC LIMIT 1) AS n
      )
      SELECT * FROM previous
    ) AS b ON true
  ) AS readers;
  IF _unusual THEN
    RAISE SQLSTATE 'TU001';
  END IF;

  -- Read the record of spared items, and renew it as retention.Spared.ValidAt does. In a record that a release before
  -- 0.3.0 has stored, the fields of the renewal are NULL.
  IF _sparing AND _subscribed AND _count > _keep THEN
    _record := (SELECT convert_from(data, 'UTF8') FROM tundish_state WHERE name = 'failure/spared/' /* retention.SparedPrefix */ || _queue);
    IF _record IS NOT NULL THEN
      SELECT through, count, since, (renewal->>'through')::bigint, (renewal->>'kept')::bigint, (renewal->>'last_parked')::bigint
      INTO _spared_through, _spared_count, _since, _renewed_through, _still_spared, _last_parked
      FROM json_to_record(_record) AS r (through bigint, count bigint, since bigint, renewal json);

      IF _now < _since OR _now >= _since + 86400 /* retention.SparedRecordSeconds */
        OR _spared_count > 2 * _still_spared + 1000 /* retention.SparedSlack */
        OR _last_parked <> 0 AND _last_parked < _now - 604800 /* retention.DeadLetterSeconds */
      THEN
        _renewed_through := _spared_through;
        _spared_through := 0;
        _spared_count := 0;
        _since := _now;
        _still_spared := 0;
        _last_parked := 0;
      END IF;
    END IF;
  END IF;

  -- Choose the items over the count limit. They end before the first that another owner keeps, as in
  -- retention.Trim.OwnerKeeps.
  _after := GREATEST(_spared_through, CASE WHEN _after_spared = _spared_through THEN _after END);
  _count := _count - _spared_count;
  IF _count > _keep THEN
    _decided := LEAST(_count - _keep, _most - cardinality(_outdated));
    IF _while_young IS NOT NULL THEN
      _decided := COALESCE((
        SELECT older
        FROM (
          SELECT created, row_number() OVER () - 1 AS older
          FROM (
            SELECT created FROM item
            WHERE queue = ANY(ARRAY[_queue]) AND id > _after AND id <= LEAST(_floor, _before + _added - 1)
              AND (id <> ALL(_outdated)) IS TRUE
            ORDER BY queue, id LIMIT _decided
          ) AS i
        ) AS i
        WHERE EXISTS (
          SELECT FROM json_to_recordset(_while_young) AS l (max_items bigint, max_age bigint)
          WHERE _count - older <= max_items AND _now - created <= max_age OFFSET 0)
        LIMIT 1
      ), _decided);
    END IF;
    _oldest := ARRAY(
      SELECT id FROM item
      WHERE queue = ANY(ARRAY[_queue]) AND id > _after AND id <= LEAST(_floor, _before + _added - 1)
        AND (id <> ALL(_outdated)) IS TRUE
      ORDER BY queue, id LIMIT _decided);
  END IF;

  -- End _oldest before the first item whose lease stops the removal. This step and the next repeat
  -- retention.SplitOldest.
  _has_leases := (SELECT item FROM lease WHERE item = ANY(_outdated || _oldest) ORDER BY item LIMIT 1) IS NOT NULL;
  IF _has_leases THEN
    _stop := (
      SELECT item FROM lease
      WHERE item = ANY(_oldest) AND (
        NOT parked AND subscription = ANY(_holding) AND (
          NOT _sparing
          OR owner <> '' AND until > _now
            AND granted > _now - 3600 /* retention.LongLeaseSeconds */ AND granted <= _now + 60 /* inbox.clockSlack */)
      ) IS TRUE
      ORDER BY item LIMIT 1);
    IF _stop IS NOT NULL THEN
      _oldest := _oldest[:array_position(_oldest, _stop) - 1];
    END IF;
  END IF;
  _decided := cardinality(_oldest);
  _through := GREATEST(_after, _oldest[_decided]);

  -- Take the spared items out of _oldest, and add them to the record as retention.Spared.With does.
  IF _has_leases AND _sparing THEN
    SELECT array_agg(DISTINCT item), GREATEST(_last_parked, max(until) FILTER (WHERE parked))
    INTO _newly_spared, _last_parked
    FROM (SELECT * FROM lease WHERE item = ANY(_oldest) ORDER BY item OFFSET 0) AS l
    WHERE CASE WHEN parked THEN until >= _now - 604800 /* retention.DeadLetterSeconds */ ELSE subscription = ANY(_holding) END;

    IF _newly_spared IS NOT NULL THEN
      _oldest := ARRAY(SELECT id FROM unnest(_oldest) AS id WHERE id <> ALL(_newly_spared));
      SELECT max(id), _spared_count + count(*), _still_spared + count(*) FILTER (WHERE id <= _renewed_through)
      INTO _spared_through, _spared_count, _still_spared
      FROM unnest(_newly_spared) AS id;

      INSERT INTO tundish_state (name, version, expires, data)
      VALUES (
        'failure/spared/' /* retention.SparedPrefix */ || _queue, 1, _since + 86400 /* retention.SparedRecordSeconds */,
        convert_to(concat(
          '{"through":', _spared_through, ',"count":', _spared_count, ',"since":', _since,
          ',"renewal":{"through":' || _renewed_through || ',"kept":' || _still_spared || ',"last_parked":' || _last_parked || '}',
          '}'), 'UTF8'))
      ON CONFLICT (name) DO UPDATE SET version = excluded.version, expires = excluded.expires, data = excluded.data;
    END IF;
  END IF;

  _removed := _outdated || _oldest;
  IF _removed <> '{}' THEN
    _highest := (SELECT max(id) FROM unnest(_removed) AS id);
    IF _highest > LEAST(_floor, _unread_after) OR _before < ANY(_outdated) THEN -- somebody has not read one of them
      RAISE SQLSTATE 'TU001';
    END IF;

    -- Without leases and acks, each item after a scan is a loss (inbox.Losses). They are counted when the scans move.
    IF _highest > _dropped_after THEN
      IF _has_leases
        OR (SELECT item FROM ack WHERE item = ANY(_removed) AND (item > _dropped_after) IS TRUE ORDER BY item LIMIT 1) IS NOT NULL
      THEN
        RAISE SQLSTATE 'TU001';
      END IF;
    END IF;

    -- Only dead letters may still have leases, and only if they go without a warning.
    IF _has_leases THEN
      WITH deleted AS (
        DELETE FROM lease WHERE ctid = ANY(ARRAY(SELECT ctid FROM lease WHERE item = ANY(_removed) ORDER BY item))
        RETURNING item, parked
      )
      SELECT bool_or(NOT parked OR _sparing AND item = ANY(_oldest)) INTO _unusual FROM deleted;
      IF _unusual THEN
        RAISE SQLSTATE 'TU001';
      END IF;
    END IF;

    WITH deleted_items AS (DELETE FROM item WHERE id = ANY(_removed)),
    deleted_acks AS (
      DELETE FROM ack WHERE ctid = ANY(ARRAY(SELECT ctid FROM ack WHERE item = ANY(_removed) ORDER BY item))
    ),
    deleted_shown AS (
      DELETE FROM shown WHERE ctid = ANY(ARRAY(SELECT ctid FROM shown WHERE item = ANY(_removed) ORDER BY item))
    ),
    deleted_failures AS (
      DELETE FROM tundish_failure WHERE ctid = ANY(ARRAY(SELECT ctid FROM tundish_failure WHERE item = ANY(_removed) ORDER BY item))
    )
    UPDATE queue SET kept = kept - cardinality(_removed)
    WHERE ctid = (SELECT ctid FROM queue WHERE name = ANY(ARRAY[_queue]) ORDER BY name DESC LIMIT 1);

    WITH moved_scans AS (
      UPDATE subscription SET
        scan = tundish_position_after(_queue, scan, _removed),
        dropped = dropped + CASE rules::json->>'share'
          WHEN 'one' THEN (SELECT count(*) FROM unnest(_removed) AS id WHERE id > scan) ELSE 0 END
      WHERE ctid = ANY(_subscription_rows) AND scan < _highest
    )
    UPDATE binding SET position = tundish_position_after(_queue, position, _removed)
    WHERE ctid = ANY(_binding_rows) AND position < _highest;
  END IF;

  _kept := _kept - cardinality(_removed);
  RETURN ARRAY[
    _kept, cardinality(_oldest), _subscribed::int,
    CASE WHEN cardinality(_outdated) + _decided < _most THEN _kept ELSE 0 END, _through, _spared_through];
END $$;
