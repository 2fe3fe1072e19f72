package unversioned

import "github.com/tundish-go/tundish/internal/domain/lines"

// These are the parts of turnFunction for order by key. The server plans a statement only when it first runs, so
// they can name the table line although most schemas lack it.

const orderVariables = `
  _item record; _last bigint; _seen text[]; _waiting bigint[]; _first_expired bigint; _has_acked boolean := false; _in_place boolean;`

// ackFirst stores an ordered turn's acks before it chooses, so that it can lease the jobs that they free.
const ackFirst = `
  IF _ordered AND _acked IS NOT NULL THEN
    WITH a AS (` + insertAcks + `),
      l AS (DELETE FROM lease WHERE ctid = ANY(_rows) AND (item = ANY(_acked)) IS TRUE RETURNING granted)
    SELECT LEAST(_due_since, min(granted) - 1), true INTO _due_since, _has_acked FROM l;
  END IF;`

// giveUp refuses a turn while it chooses. After ackFirst has written, the turn leases nothing instead, and a later one is refused.
const giveUp = `
        IF NOT _has_acked THEN RETURN; END IF;
        ids := NULL; _waiting := NULL; retries := 0; _to := scan_before; has_more := true;
        EXIT choosing;`

// chooseInOrder repeats lines.Gate. It divides the next items into _new and _waiting. It reads a line from its end,
// where no rows await a vacuum.
func chooseInOrder() string {
	return `
      FOR _item IN (SELECT id, key, expires FROM item WHERE _through IS NULL AND queue = ANY(ARRAY[_queue]) AND id > scan_before
          ORDER BY queue, id LIMIT _wanted + ` + literal(lines.Step) + `)
        UNION ALL SELECT c, key, expires FROM unnest(_candidates) AS c LEFT JOIN LATERAL (SELECT * FROM item WHERE id = c LIMIT 1) AS i ON true
          WHERE c > scan_before
      LOOP
        _last := _item.id;
        IF _item.expires <= _now THEN _first_expired := LEAST(_first_expired, _last); END IF;
        IF _item.key = ANY(_seen) THEN _waiting := _waiting || _last; CONTINUE; END IF;
        _seen := _seen || _item.key;
        PERFORM FROM line WHERE subscription = _sub AND key = _item.key ORDER BY waits DESC, item DESC LIMIT 1;
        IF FOUND THEN _waiting := _waiting || _last; ELSE _new := _new || _last; END IF;
        EXIT WHEN cardinality(_new) > _wanted;
      END LOOP;
      has_more := cardinality(_waiting) >= ` + literal(lines.Step) + `;
      _through := COALESCE(_through, _last, (SELECT newest FROM queue WHERE ctid = ` + queueRow("_queue") + `));`
}

// passWaiting moves the position up to the first new item that is not taken. It keeps in _waiting the items that the
// position passes, unless they are claimed.
const passWaiting = `
    IF _waiting IS NOT NULL THEN
      _to := GREATEST(_to, (SELECT max(w) FROM unnest(_waiting) AS w WHERE w < _new[_taken + 1]));
      IF _first_expired <= _to THEN` + giveUp + `
      END IF;
      _waiting := ARRAY(SELECT w FROM unnest(_waiting) AS w WHERE w <= _to
        AND _sub <> ALL(ARRAY(SELECT subscription FROM ack WHERE item = ANY(ARRAY[w]) ORDER BY item)
          || ARRAY(SELECT subscription FROM lease WHERE item = ANY(ARRAY[w]) ORDER BY item)));
    END IF;`

const insertLeases = "INSERT INTO lease (subscription, item, owner, granted, until, attempts, parked) "

// storeWaiting repeats lines.Waiting.
func storeWaiting() string {
	return `
  IF _waiting IS NOT NULL THEN ` + insertLeases + `SELECT _sub, unnest(_waiting), '', 0, ` + literal(lines.NoEnd) + `, 0, false; END IF;`
}

// storeLeases runs a statement that ends with an insert of leases. In a schema with lines, it replaces them in place,
// because a deletion would free their keys. Otherwise the turn has deleted the old ones, which is faster.
func storeLeases(statement string) string {
	return `
    IF _in_place THEN ` + statement + `
      ON CONFLICT (subscription, item) DO UPDATE SET owner = excluded.owner,
        granted = excluded.granted, until = excluded.until, attempts = excluded.attempts, parked = excluded.parked;
    ELSE ` + statement + `;
    END IF;`
}
