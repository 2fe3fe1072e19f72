-- tundish_prefetch_acks returns the first acks after the position of each binding that tundish_bindings selects for
-- the same arguments. It returns one more than Go keeps, to show whether there are others.
--
-- Go: prefetchedBindings in internal/inbox/prefetch.go.
CREATE OR REPLACE FUNCTION tundish_prefetch_acks(_sub text, _who text)
RETURNS TABLE (subscription text, item bigint, owner text, at bigint, note text)
LANGUAGE plpgsql
SET plan_cache_mode = force_generic_plan SET enable_sort = off SET enable_bitmapscan = off
AS $$
#variable_conflict use_column
BEGIN
  RETURN QUERY
  SELECT a.subscription, a.item, a.owner, a.at, a.note
  FROM (
    (SELECT * FROM binding WHERE subscription = ANY(ARRAY[_sub]) AND subscriber = _who ORDER BY subscription DESC LIMIT 1)
    UNION ALL
    (SELECT * FROM binding WHERE _sub IS NULL AND subscriber = ANY(ARRAY[_who]) ORDER BY subscriber)
  ) AS b,
  LATERAL (SELECT * FROM subscription WHERE name = ANY(ARRAY[b.subscription]) ORDER BY name DESC LIMIT 1) AS s,
  LATERAL (
    SELECT * FROM ack WHERE subscription = ANY(ARRAY[s.name]) AND item > GREATEST(s.scan, b.position)
    ORDER BY subscription, item LIMIT 32 /* maxPrefetchedClaims */ + 1
  ) AS a
  ORDER BY a.item;
END $$;
