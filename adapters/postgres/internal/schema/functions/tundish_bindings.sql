-- tundish_bindings returns bindings, each with its subscription and the newest id of its queue. It selects the binding
-- of _who to _sub, or all bindings of _who if _sub is NULL. Given an item as _leased, it selects the binding that holds
-- the lease on it instead. If there are several such leases, tundish_prefetch_leases must choose the same one.
--
-- Go: boundRow in internal/inbox/binding.go receives the rows, and allBindings there selects the same columns.
CREATE OR REPLACE FUNCTION tundish_bindings(_sub text, _who text, _leased bigint DEFAULT NULL)
RETURNS TABLE (
  name text, queue text, rules text, paused boolean, scan bigint,
  dropped bigint, errors bigint, parked bigint, last_error text,
  subscription text, subscriber text, "position" bigint, next_at bigint, last_pull bigint,
  b_dropped bigint, b_errors bigint, b_parked bigint, b_last_error text, judged_after bigint, judged_through bigint,
  counts_leases boolean, newest bigint)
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
  SELECT s.name, s.queue, s.rules, s.paused, s.scan,
    s.dropped, s.errors, s.parked, s.last_error,
    b.subscription, b.subscriber, b.position, b.next_at, b.last_pull,
    b.dropped, b.errors, b.parked, b.last_error, b.judged_after, b.judged_through, b.counts_leases,
    COALESCE((SELECT newest FROM queue WHERE name = ANY(ARRAY[s.queue]) ORDER BY name DESC LIMIT 1), 0)
  FROM (
    (SELECT * FROM binding WHERE subscription = ANY(ARRAY[_sub]) AND subscriber = _who ORDER BY subscription DESC LIMIT 1)
    UNION ALL
    (SELECT * FROM binding WHERE _sub IS NULL AND subscriber = ANY(ARRAY[_who]) ORDER BY subscriber)
  ) AS b,
  LATERAL (SELECT * FROM subscription WHERE name = ANY(ARRAY[b.subscription]) ORDER BY name DESC LIMIT 1) AS s
  ORDER BY s.name;
END $$;
