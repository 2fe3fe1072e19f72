-- tundish_put_lease inserts or replaces a lease. If the subscription is missing, it raises the error that Go reports as
-- "not found" (see db.FailIfNone).
--
-- Go: Writer.putLease in internal/inbox/lease.go.
CREATE OR REPLACE FUNCTION tundish_put_lease(
  _sub text, _item bigint, _owner text, _granted bigint, _until bigint, _attempts bigint, _parked boolean)
RETURNS void
LANGUAGE plpgsql
AS $$
BEGIN
  INSERT INTO lease (subscription, item, owner, granted, until, attempts, parked)
  SELECT name, _item, _owner, _granted, _until, _attempts, _parked FROM subscription WHERE name = _sub
  ON CONFLICT (subscription, item) DO UPDATE SET
    owner = excluded.owner, granted = excluded.granted, until = excluded.until,
    attempts = excluded.attempts, parked = excluded.parked;
  IF NOT FOUND THEN
    RAISE division_by_zero;
  END IF;
END $$;
