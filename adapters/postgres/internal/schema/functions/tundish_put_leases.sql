-- tundish_put_leases inserts or replaces many leases. Each array has the values of one column.
--
-- Go: Writer.PutLease in internal/inbox/bulk.go.
CREATE OR REPLACE FUNCTION tundish_put_leases(
  _subs text[], _items bigint[], _owners text[], _granted bigint[], _until bigint[], _attempts bigint[], _parked boolean[])
RETURNS void
LANGUAGE plpgsql
SET plan_cache_mode = force_generic_plan
AS $$
BEGIN
  INSERT INTO lease (subscription, item, owner, granted, until, attempts, parked)
  SELECT * FROM unnest(_subs, _items, _owners, _granted, _until, _attempts, _parked)
  ON CONFLICT (subscription, item) DO UPDATE SET
    owner = excluded.owner, granted = excluded.granted, until = excluded.until,
    attempts = excluded.attempts, parked = excluded.parked;
END $$;
