package unversioned

// byIndex makes kept plans read indexes in order, even if the tables were empty when they were made.
// For the same reason, queries write queue = ANY(…) ORDER BY queue, id. With an equality, the primary
// key would fit the order too, and the server might pass over the items of all other queues.
const byIndex = " LANGUAGE plpgsql SET plan_cache_mode = force_generic_plan SET enable_sort = off SET enable_bitmapscan = off AS $$"

// publishFunction carries out a private.OptimisticPublish. The caller holds the inbox's lock. All checks
// come before the first write, so that a refusal needs no error, which the server would log. first_id
// is then NULL. The states that exist are rows of the table ack, and are compared as their time, note and key.
// Without [KeyIndex] it refuses the owner's items with keys, so that a usual transaction creates it.
func publishFunction(due dueSearch) string {
	return `
CREATE OR REPLACE FUNCTION publish_items` + due.suffix + `(_token bigint, _queue text, _now bigint, _made_after bigint,
  _expires bigint[], _keys text[], _payloads bytea[], _dedupes text[], _forget_before bigint, _most_forgotten bigint,
  _most_released bigint, _release_bytes bigint, _state_keys text[], _states text[],
  _room bigint, _keep bigint, _spared_count bigint, _after bigint, _extra_removed bigint, _most_removed bigint, _sparing boolean, _young_after bigint,
  OUT first_id bigint, OUT released bigint, OUT items_left bigint, OUT states text[],
  OUT subscribed boolean, OUT removed bigint, OUT removed_through bigint)` + byIndex + `
DECLARE
  _new bigint := cardinality(_payloads);
  _added bigint; _had bigint; _floor bigint; _unread_after bigint; _leased bigint;
  _any_scheduled boolean; _unusual boolean; _holding text[];
  _due bigint[]; _all_keys text[]; _old bigint[];
BEGIN
  SELECT (SELECT kept FROM queue WHERE name = _queue),
    NULLIF(ARRAY(SELECT concat(at, ' ', note, subscription) FROM ack WHERE subscription = ANY(_state_keys) ORDER BY subscription), _states),
    (SELECT at FROM scheduled ORDER BY at LIMIT 1) IS NOT NULL,
    (SELECT expires FROM item WHERE expires <= _now AND (queue = _queue) IS TRUE ORDER BY expires LIMIT 1) IS NOT NULL
  INTO _had, states, _any_scheduled, _unusual;
  IF _unusual OR states IS NOT NULL THEN RETURN; END IF;

  IF _any_scheduled THEN` + chooseDue(due) + `
  END IF;
  IF _dedupes IS NOT NULL THEN
    IF EXISTS (SELECT FROM unnest(_dedupes) AS d, LATERAL (SELECT FROM dedupe WHERE queue = _queue AND id = d LIMIT 1) AS r) THEN RETURN; END IF;
  END IF;
  released := COALESCE(cardinality(_due), 0);
  _added := _new + released;
  IF _added = 0 THEN first_id := 0; RETURN; END IF;

  IF COALESCE(_had, 0) + _added > _room THEN` + chooseOldest + `
    IF removed > 0 THEN` + removeOldest + `
    END IF;
  END IF;

  IF _had IS NULL THEN INSERT INTO queue (name, kept, newest, next_seq) VALUES (_queue, 0, 0, 0); END IF;
  WITH c AS (UPDATE counter SET commits = commits + 1, item = item + _added WHERE one RETURNING item),
    q AS (UPDATE queue SET kept = kept + _added - COALESCE(removed, 0), newest = c.item, next_seq = next_seq + _added FROM c
      WHERE name = _queue RETURNING kept, newest, next_seq),
    t AS (INSERT INTO token (id) SELECT _token WHERE _token IS NOT NULL),
    i AS (INSERT INTO item (id, queue, seq, created, expires, key, payload)
      SELECT newest - _new + n, _queue, next_seq - _new + n, _now, NULLIF(_expires[n], 0), _keys[n], _payloads[n]
      FROM (SELECT *, generate_series(1, _new::int) AS n FROM q) AS q)
  SELECT newest - _new + 1, kept INTO first_id, items_left FROM q;
  IF released > 0 THEN
    WITH s AS (DELETE FROM scheduled WHERE number = ANY(_due) RETURNING array_position(_due, number) AS n, expires, key, payload)
    INSERT INTO item (id, queue, seq, created, expires, key, payload)
    SELECT first_id - 1 - released + n, _queue, (SELECT next_seq FROM queue WHERE name = _queue) - _added + n, _now, NULLIF(expires, 0), key, payload FROM s;
  END IF;
  IF _dedupes IS NOT NULL THEN
    DELETE FROM dedupe WHERE ctid = ANY(ARRAY(SELECT ctid FROM dedupe WHERE at < _forget_before ORDER BY at LIMIT _most_forgotten));
    INSERT INTO dedupe (queue, id, item, scheduled, at)
    SELECT _queue, d, first_id - 1 + n, 0, _now FROM unnest(_dedupes) WITH ORDINALITY AS u (d, n) WHERE d IS NOT NULL;
  END IF;
END $$;`
}

// chooseDue is the part of publishFunction that sets _due to the messages to release. It refuses if one
// has a dedupe id, if they are too large, if a clock was wrong, or if a message would be overtaken.
func chooseDue(due dueSearch) string {
	return `
    SELECT array_agg(number), _keys || array_agg(key), bool_or(dedupe <> '') OR sum(bytes) > _release_bytes
      OR (SELECT made FROM scheduled WHERE delayed AND made > _made_after ORDER BY made LIMIT 1) IS NOT NULL
    INTO _due, _all_keys, _unusual
    FROM (SELECT number, key, dedupe, octet_length(payload) AS bytes FROM scheduled
      WHERE ` + due.condition + ` ORDER BY ` + due.order + `, number LIMIT _most_released) AS s;
    IF _unusual THEN RETURN; END IF;
    _all_keys := array_remove(_all_keys, NULL);
    IF cardinality(_all_keys) > 0 AND to_regclass('` + KeyIndex + `') IS NOT NULL THEN
      IF EXISTS (SELECT FROM unnest(_all_keys) AS k, LATERAL (SELECT FROM scheduled
        WHERE queue = _queue AND key = k AND ` + NotOvertaken + ` = true AND (number = ANY(_due)) IS NOT TRUE LIMIT 1) AS s)
      THEN RETURN; END IF;
    ELSIF cardinality(array_remove(_keys, NULL)) > 0 THEN
      IF pg_has_role((SELECT relowner FROM pg_class WHERE oid = to_regclass('scheduled')), 'USAGE') THEN RETURN; END IF;
    END IF;`
}

// chooseOldest is the part of publishFunction that sets _old to the items to remove. They end at the
// lowest position of an active reader, and before the first leased item. It refuses if an item would
// have to be spared, parked or counted as dropped, or if that lease's subscription holds no items (see
// inbox.Hold). A next_at of -1 is inbox.Suspended.
const chooseOldest = `
    IF _added > _keep THEN RETURN; END IF;
    SELECT min(at) FILTER (WHERE active), min(at) FILTER (WHERE NOT active), count(*) > 0, bool_or(unusual),
      array_agg(name) FILTER (WHERE active AND share = 'one')
    INTO _floor, _unread_after, subscribed, _unusual, _holding
    FROM (SELECT s.name, share, CASE share WHEN 'one' THEN s.scan ELSE b.position END AS at, COALESCE(b.next_at <> -1, false) AS active,
        share IS NULL OR share = 'one' AND (b.judged_through <> 0 OR (SELECT attempts FROM lease WHERE subscription = s.name AND NOT parked
          AND attempts > 0 AND attempts >= s.most AND (until <= _now OR granted > _made_after) IS TRUE ORDER BY attempts LIMIT 1) IS NOT NULL) AS unusual
      FROM (SELECT name, scan, rules::json->>'share' AS share, (rules::json->>'max_attempts')::bigint AS most FROM subscription WHERE queue = _queue OFFSET 0) AS s
      LEFT JOIN LATERAL (SELECT * FROM binding WHERE subscription = s.name OFFSET 0) AS b ON true) AS readers;
    IF _unusual OR _spared_count > 0 AND NOT subscribed THEN RETURN; END IF;

    _old := ARRAY(SELECT id FROM item WHERE queue = ANY(ARRAY[_queue]) AND id > _after AND id <= COALESCE(_floor, 9223372036854775807)
      ORDER BY queue, id LIMIT GREATEST(0, LEAST(_had + _added - _spared_count - _keep, _added + _extra_removed, _most_removed)));
    _leased := (SELECT item FROM lease WHERE item = ANY(_old) ORDER BY item LIMIT 1);
    IF _leased IS NOT NULL THEN
      IF EXISTS (SELECT FROM lease WHERE item = _leased
        AND (parked OR (subscription = ANY(_holding)) IS NOT TRUE
          OR _sparing AND (owner = '' OR until <= _now OR granted <= _young_after OR granted > _made_after)) IS TRUE ORDER BY item OFFSET 0)
      THEN RETURN; END IF;
      _old := _old[:array_position(_old, _leased) - 1];
    END IF;
    removed := cardinality(_old);
    removed_through := COALESCE(_old[removed], 0);
    IF _unread_after < removed_through THEN RETURN; END IF;`

// removeOldest is the part of publishFunction that deletes _old, and moves positions as inbox.Advance does.
const removeOldest = `
      WITH i AS (DELETE FROM item WHERE id = ANY(_old)),
        a AS (DELETE FROM ack WHERE ctid = ANY(ARRAY(SELECT ctid FROM ack WHERE item = ANY(_old) ORDER BY item)))
      DELETE FROM shown WHERE ctid = ANY(ARRAY(SELECT ctid FROM shown WHERE item = ANY(_old) ORDER BY item));
      WITH s AS (UPDATE subscription SET scan = position_after(_queue, scan, _old) WHERE queue = _queue AND scan < removed_through)
      UPDATE binding SET position = position_after(_queue, position, _old)
      WHERE subscription = ANY(ARRAY(SELECT name FROM subscription WHERE queue = _queue)) AND position < removed_through;`

const positionFunction = `
CREATE OR REPLACE FUNCTION position_after(_queue text, _position bigint, _removed bigint[]) RETURNS bigint` + byIndex + `
DECLARE
  _next_kept bigint := (SELECT id FROM item WHERE queue = ANY(ARRAY[_queue]) AND id > _position ORDER BY queue, id LIMIT 1);
BEGIN
  RETURN GREATEST(_position, (SELECT max(id) FROM unnest(_removed) AS id WHERE (id > _next_kept) IS NOT TRUE));
END $$;`
