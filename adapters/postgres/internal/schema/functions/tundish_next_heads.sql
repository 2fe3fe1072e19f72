-- tundish_next_heads returns the first _count items after a subscription's scan position, without their contents, and
-- whether the subscription has acked or leased each. It looks up the claims by item, because a range scan would also
-- visit the leases that acks have deleted since the last vacuum.
--
-- Go: Reader.Upcoming in internal/inbox/bulk.go.
CREATE OR REPLACE FUNCTION tundish_next_heads(_sub text, _count bigint)
RETURNS TABLE (id bigint, queue text, created bigint, expires bigint, is_claimed boolean)
LANGUAGE plpgsql
SET plan_cache_mode = force_generic_plan SET enable_sort = off SET enable_bitmapscan = off
AS $$
#variable_conflict use_column
BEGIN
  RETURN QUERY
  SELECT id, queue, created, COALESCE(expires, 0),
    _sub = ANY(ARRAY(SELECT subscription FROM ack WHERE item = i.id) || ARRAY(SELECT subscription FROM lease WHERE item = i.id))
  FROM item AS i
  WHERE queue = ANY(ARRAY[(SELECT queue FROM subscription WHERE name = _sub)])
    AND id > (SELECT scan FROM subscription WHERE name = _sub)
  ORDER BY queue, id LIMIT (SELECT _count);
END $$;
