-- tundish_put_binding inserts or replaces a binding. If the subscription is missing, it raises the error that Go
-- reports as "not found" (see db.FailIfNone).
--
-- Go: Writer.PutBinding in internal/inbox/binding.go.
CREATE OR REPLACE FUNCTION tundish_put_binding(
  _sub text, _who text, _position bigint, _next_at bigint, _last_pull bigint,
  _dropped bigint, _errors bigint, _parked bigint, _last_error text, _judged_after bigint, _judged_through bigint,
  _counts_leases boolean)
RETURNS void
LANGUAGE plpgsql
AS $$
BEGIN
  INSERT INTO binding (subscription, subscriber, position, next_at, last_pull,
    dropped, errors, parked, last_error, judged_after, judged_through, counts_leases)
  SELECT name, _who, _position, _next_at, _last_pull,
    _dropped, _errors, _parked, _last_error, _judged_after, _judged_through, _counts_leases
  FROM subscription WHERE name = _sub
  ON CONFLICT (subscription, subscriber) DO UPDATE SET
    position = excluded.position, next_at = excluded.next_at, last_pull = excluded.last_pull,
    dropped = excluded.dropped, errors = excluded.errors, parked = excluded.parked, last_error = excluded.last_error,
    judged_after = excluded.judged_after, judged_through = excluded.judged_through,
    counts_leases = excluded.counts_leases;
  IF NOT FOUND THEN
    RAISE division_by_zero;
  END IF;
END $$;
