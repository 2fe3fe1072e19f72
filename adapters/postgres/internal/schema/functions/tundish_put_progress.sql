-- tundish_put_progress stores a subscription's scan position and unreported counts. If the subscription is missing, it
-- raises the error that Go reports as "not found" (see db.FailIfNone).
--
-- Go: Writer.PutProgress in internal/inbox/subscription.go.
CREATE OR REPLACE FUNCTION tundish_put_progress(
  _sub text, _scan bigint, _dropped bigint, _errors bigint, _parked bigint, _last_error text)
RETURNS void
LANGUAGE plpgsql
AS $$
BEGIN
  UPDATE subscription SET scan = _scan, dropped = _dropped, errors = _errors, parked = _parked, last_error = _last_error
  WHERE name = _sub;
  IF NOT FOUND THEN
    RAISE division_by_zero;
  END IF;
END $$;
