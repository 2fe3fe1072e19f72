package unversioned

import (
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/retention"
)

// trimFunction applies retention.Bounds to a queue for publishFunction. The queue has _kept items, of which
// those after _before are new. It removes only items that everybody has finished with. It refuses if an item
// would have to be parked or counted as dropped, or if a dead letter's removal deserves a warning.
//
// It returns the number of items that are left, the number that the count limit has removed, the last id that
// this limit has removed or spared, 1 if more may be due, and 1 if the queue has a subscription.
func trimFunction() string {
	return `
CREATE OR REPLACE FUNCTION ` + Trim + `(_queue text, _now bigint, _before bigint, _added bigint, _kept bigint, _any_expired boolean,
  _max_age bigint, _room bigint, _keep bigint, _after bigint, _spared json) RETURNS bigint[]` + byIndex + `
DECLARE
  _most bigint := LEAST(_added + ` + literal(int64(inbox.Removal(0))) + `, ` + literal(inbox.MaxRemoval) + `);
  _outdated bigint[] := '{}'; _oldest bigint[] := '{}'; _removed bigint[]; _newly_spared bigint[];
  _count bigint; _floor bigint; _unread_after bigint; _through bigint; _decided bigint; _highest bigint; _stop bigint; _last_parked bigint;
  _subscribed boolean; _unusual boolean; _has_leases boolean; _holding text[];
BEGIN
  IF _max_age > 0 THEN
    _outdated := ARRAY(SELECT id FROM item WHERE queue = ANY(ARRAY[_queue]) AND created < _now - _max_age ORDER BY queue, created, id LIMIT _most);
  END IF;
  IF _any_expired THEN
    _outdated := _outdated || ARRAY(SELECT id FROM (` + SearchExpired("_queue", "_now", "_most") + `) AS expired WHERE id <> ALL(_outdated));
    IF cardinality(_outdated) > _most AND _max_age > 0 THEN ` + refuse + ` END IF;
  END IF;
  _count := _kept - cardinality(_outdated);
  IF _outdated = '{}' AND _count <= _room THEN RETURN ARRAY[_kept, 0, 0, 0, 0]; END IF;
` + readReaders() + `
  IF _unusual OR _keep = 0 AND _count > _room OR (_spared->>'count')::bigint > 0 AND NOT _subscribed THEN ` + refuse + ` END IF;

  _count := _count - COALESCE((_spared->>'count')::bigint, 0);
  IF _keep > 0 AND _count > _keep THEN
    _oldest := ARRAY(SELECT id FROM item WHERE queue = ANY(ARRAY[_queue]) AND id > _after AND id <= LEAST(_floor, _before + _added - 1)
      AND (id <> ALL(_outdated)) IS TRUE ORDER BY queue, id LIMIT LEAST(_count - _keep, _most - cardinality(_outdated)));
  END IF;
  _has_leases := (SELECT item FROM lease WHERE item = ANY(_outdated || _oldest) ORDER BY item LIMIT 1) IS NOT NULL;
  IF _has_leases THEN` + stopAtLease() + `
  END IF;
  _decided := cardinality(_oldest);
  _through := COALESCE(_oldest[_decided], 0);
  IF _has_leases AND _spared IS NOT NULL THEN` + spareItems() + `
  END IF;

  _removed := _outdated || _oldest;
  IF _removed <> '{}' THEN
    _highest := (SELECT max(id) FROM unnest(_removed) AS id);
    IF _highest > LEAST(_floor, _unread_after) OR _before < ANY(_outdated) THEN ` + refuse + ` END IF;
    IF _has_leases THEN` + removeDeadLetters + `
    END IF;` + removeItems + `
  END IF;
  RETURN ARRAY[_kept - cardinality(_removed), cardinality(_oldest), _through, (cardinality(_outdated) + _decided >= _most)::int, _subscribed::int];
END $$;`
}

// readReaders is the part of trimFunction that repeats inbox.Hold. _floor is the lowest position of an active
// reader, and _unread_after that of the others. _holding has the subscriptions whose leases keep their items. A
// next_at of -1 is inbox.Suspended.
func readReaders() string {
	return `
  SELECT min(at) FILTER (WHERE active), min(at) FILTER (WHERE NOT active), count(*) > 0, bool_or(unusual),
    array_agg(name) FILTER (WHERE active AND share = 'one')
  INTO _floor, _unread_after, _subscribed, _unusual, _holding
  FROM (SELECT s.name, share, CASE share WHEN 'one' THEN s.scan ELSE b.position END AS at, COALESCE(b.next_at <> -1, false) AS active,
      share IS NULL OR share = 'one' AND (b.judged_through <> 0 OR (SELECT attempts FROM lease WHERE subscription = s.name AND NOT parked
        AND attempts > 0 AND attempts >= s.most AND (until <= _now OR granted > ` + wrongClock() + `) IS TRUE ORDER BY attempts LIMIT 1) IS NOT NULL) AS unusual
    FROM (SELECT name, scan, rules::json->>'share' AS share, (rules::json->>'max_attempts')::bigint AS most FROM subscription WHERE queue = _queue OFFSET 0) AS s
    LEFT JOIN LATERAL (SELECT * FROM binding WHERE subscription = s.name OFFSET 0) AS b ON true) AS readers;`
}

// stopAtLease and spareItems are the parts of trimFunction that repeat retention.SplitOldest. The first ends
// _oldest before the first item whose lease stops the removal.
func stopAtLease() string {
	return `
    _stop := (SELECT item FROM lease WHERE item = ANY(_oldest) AND (NOT parked AND subscription = ANY(_holding) AND (_spared IS NULL
      OR owner <> '' AND until > _now AND granted > _now - ` + literal(retention.LongLeaseSeconds) + ` AND granted <= ` + wrongClock() + `)) IS TRUE ORDER BY item LIMIT 1);
    IF _stop IS NOT NULL THEN _oldest := _oldest[:array_position(_oldest, _stop) - 1]; END IF;`
}

// spareItems takes the spared items out of _oldest, and adds them to the record as retention.Spared.With does.
func spareItems() string {
	return `
    SELECT array_agg(DISTINCT item), max(until) FILTER (WHERE parked) INTO _newly_spared, _last_parked
    FROM (SELECT * FROM lease WHERE item = ANY(_oldest) ORDER BY item OFFSET 0) AS l
    WHERE CASE WHEN parked THEN until >= _now - ` + literal(retention.DeadLetterSeconds) + ` ELSE subscription = ANY(_holding) END;
    IF _newly_spared IS NOT NULL THEN
      _oldest := ARRAY(SELECT id FROM unnest(_oldest) AS id WHERE id <> ALL(_newly_spared));
      INSERT INTO ack (subscription, item, owner, at, note)
      SELECT ' ` + retention.SparedPrefix + `' || _queue, 0, '1', (_spared->>'since')::bigint + ` + literal(retention.SparedRecordSeconds) + `,
        replace(encode(convert_to(concat('{"through":', max(id), ',"count":', (_spared->>'count')::bigint + count(*), ',"since":', _spared->>'since',
          ',"renewal":{"through":' || (_spared#>>'{renewal,through}')
            || ',"kept":' || (_spared#>>'{renewal,kept}')::bigint + count(*) FILTER (WHERE id <= (_spared#>>'{renewal,through}')::bigint)
            || ',"last_parked":' || GREATEST((_spared#>>'{renewal,last_parked}')::bigint, _last_parked) || '}',
          '}'), 'UTF8'), 'base64'), E'\n', '')
      FROM unnest(_newly_spared) AS id
      ON CONFLICT (subscription, item) DO UPDATE SET owner = excluded.owner, at = excluded.at, note = excluded.note;
    END IF;`
}

// removeDeadLetters is the part of trimFunction that deletes the leases on _removed, and the states with their last errors.
const removeDeadLetters = `
      WITH l AS (DELETE FROM lease WHERE ctid = ANY(ARRAY(SELECT ctid FROM lease WHERE item = ANY(_removed) ORDER BY item)) RETURNING *),
        f AS (DELETE FROM ack WHERE subscription = ANY(ARRAY(SELECT concat(' ` + inbox.FailurePrefix + `', l.subscription, ' ', l.item) FROM l)))
      SELECT bool_or(NOT parked OR _spared IS NOT NULL AND item = ANY(_oldest)) INTO _unusual FROM l;
      IF _unusual THEN ` + refuse + ` END IF;`

// removeItems is the part of trimFunction that deletes _removed, and moves positions as inbox.Advance does.
const removeItems = `
    WITH i AS (DELETE FROM item WHERE id = ANY(_removed)),
      a AS (DELETE FROM ack WHERE ctid = ANY(ARRAY(SELECT ctid FROM ack WHERE item = ANY(_removed) ORDER BY item))),
      s AS (DELETE FROM shown WHERE ctid = ANY(ARRAY(SELECT ctid FROM shown WHERE item = ANY(_removed) ORDER BY item)))
    UPDATE queue SET kept = kept - cardinality(_removed) WHERE name = _queue;
    WITH s AS (UPDATE subscription SET scan = position_after(_queue, scan, _removed) WHERE queue = _queue AND scan < _highest)
    UPDATE binding SET position = position_after(_queue, position, _removed)
    WHERE subscription = ANY(ARRAY(SELECT name FROM subscription WHERE queue = _queue)) AND position < _highest;`

const positionFunction = `
CREATE OR REPLACE FUNCTION position_after(_queue text, _position bigint, _removed bigint[]) RETURNS bigint` + byIndex + `
DECLARE
  _next_kept bigint := (SELECT id FROM item WHERE queue = ANY(ARRAY[_queue]) AND id > _position ORDER BY queue, id LIMIT 1);
BEGIN
  RETURN GREATEST(_position, (SELECT max(id) FROM unnest(_removed) AS id WHERE (id > _next_kept) IS NOT TRUE));
END $$;`
