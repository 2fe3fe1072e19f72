-- tundish_leases_on returns the leases on some items in all subscriptions. The inner ORDER BY steers the planner to the
-- index on item. After a vacuum that found no leases, the primary key seems equally cheap, and the server would read
-- all of it for each item.
--
-- Go: Reader.LeasesOn in internal/inbox/lease.go, and Reader.Upcoming in bulk.go.
CREATE OR REPLACE FUNCTION tundish_leases_on(_items bigint[])
RETURNS TABLE (subscription text, item bigint, owner text, granted bigint, until bigint, attempts bigint, parked boolean)
LANGUAGE plpgsql
SET plan_cache_mode = force_generic_plan
AS $$
#variable_conflict use_column
BEGIN
  RETURN QUERY
  SELECT subscription, item, owner, granted, until, attempts, parked
  FROM (SELECT * FROM lease WHERE item = ANY(_items) ORDER BY item) AS l
  ORDER BY item, subscription;
END $$;
