-- tundish_prefetch_items returns, for each queue, the first items after the lowest position of the bindings that
-- tundish_bindings selects for the same arguments. It returns one more than Go keeps, to show whether there are others.
-- A large payload is NULL, because the pull may not need it.
--
-- Go: prefetchedBindings in internal/inbox/prefetch.go.
CREATE OR REPLACE FUNCTION tundish_prefetch_items(_sub text, _who text)
RETURNS TABLE (id bigint, queue text, created bigint, expires bigint, key text, payload bytea)
LANGUAGE plpgsql
SET plan_cache_mode = force_generic_plan SET enable_sort = off SET enable_bitmapscan = off
AS $$
#variable_conflict use_column
BEGIN
  RETURN QUERY
  SELECT i.id, i.queue, i.created, i.expires, i.key, i.payload
  FROM (
    SELECT s.queue, min(GREATEST(s.scan, b.position)) AS after
    FROM (
      (SELECT * FROM binding WHERE subscription = ANY(ARRAY[_sub]) AND subscriber = _who ORDER BY subscription DESC LIMIT 1)
      UNION ALL
      (SELECT * FROM binding WHERE _sub IS NULL AND subscriber = ANY(ARRAY[_who]) ORDER BY subscriber)
    ) AS b,
    LATERAL (SELECT * FROM subscription WHERE name = ANY(ARRAY[b.subscription]) ORDER BY name DESC LIMIT 1) AS s
    GROUP BY s.queue
  ) AS q,
  LATERAL (
    SELECT id, queue, created, expires, key, CASE WHEN octet_length(payload) <= 4096 THEN payload END AS payload
    FROM item WHERE queue = ANY(ARRAY[q.queue]) AND id > q.after
    ORDER BY queue, id LIMIT 8 /* maxPrefetchedItems */ + 1
  ) AS i
  ORDER BY i.id;
END $$;
