-- tundish_prefetch_leases returns the first leases of each subscription that tundish_bindings selects for the same
-- arguments. It returns one more than Go keeps, to show whether there are others.
--
-- Go: prefetchedBindings in internal/inbox/prefetch.go.
CREATE OR REPLACE FUNCTION tundish_prefetch_leases(_sub text, _who text, _leased bigint DEFAULT NULL)
RETURNS TABLE (subscription text, item bigint, owner text, granted bigint, until bigint, attempts bigint, parked boolean)
LANGUAGE plpgsql
SET plan_cache_mode = force_generic_plan SET enable_sort = off SET enable_bitmapscan = off
AS $$
#variable_conflict use_column
BEGIN
  IF _leased IS NOT NULL THEN
    SELECT subscription, owner INTO _sub, _who
    FROM (SELECT * FROM lease WHERE item = ANY(ARRAY[_leased]) ORDER BY item) AS l
    ORDER BY subscription LIMIT 1;
  END IF;

  RETURN QUERY
  SELECT l.subscription, l.item, l.owner, l.granted, l.until, l.attempts, l.parked
  FROM (
    (SELECT * FROM binding WHERE subscription = ANY(ARRAY[_sub]) AND subscriber = _who ORDER BY subscription DESC LIMIT 1)
    UNION ALL
    (SELECT * FROM binding WHERE _sub IS NULL AND subscriber = ANY(ARRAY[_who]) ORDER BY subscriber)
  ) AS b,
  LATERAL (
    SELECT * FROM lease WHERE subscription = ANY(ARRAY[b.subscription])
    ORDER BY subscription, item LIMIT 32 /* maxPrefetchedClaims */ + 1
  ) AS l
  ORDER BY l.item;
END $$;
