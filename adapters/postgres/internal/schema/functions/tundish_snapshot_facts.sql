-- tundish_snapshot_facts returns the same as tundish_facts for a reader, but does not slow down beside an old snapshot
-- (PG-6.19). A consumer with a filter calls it before each turn. It searches the index again for each queue, and so
-- skips the older versions of the previous one. If there are too many queues, tundish_facts chooses the busiest.
--
-- Go: Reading in internal/inbox/inbox.go.
CREATE OR REPLACE FUNCTION tundish_snapshot_facts()
RETURNS TABLE (
  commits bigint, item bigint, pull bigint, scheduled bigint,
  due_at bigint, made_at bigint, expires_at bigint,
  queue text, kept bigint, newest bigint)
LANGUAGE plpgsql
SET plan_cache_mode = force_generic_plan SET enable_sort = off SET enable_bitmapscan = off
AS $$
#variable_conflict use_column
BEGIN
  RETURN QUERY
  WITH RECURSIVE previous AS (
    (SELECT name, kept, newest FROM queue ORDER BY name DESC LIMIT 1)
    UNION ALL
    SELECT n.* FROM previous,
      LATERAL (SELECT name, kept, newest FROM queue WHERE name < previous.name ORDER BY name DESC LIMIT 1) AS n
  ),
  q AS (SELECT * FROM previous LIMIT 50 /* maxQueues */ + 1)
  SELECT c.commits, c.item, c.pull, c.scheduled,
    (SELECT at FROM scheduled ORDER BY at LIMIT 1),
    (SELECT made FROM scheduled WHERE delayed ORDER BY made DESC LIMIT 1),
    (SELECT expires FROM item WHERE expires IS NOT NULL ORDER BY expires LIMIT 1),
    q.name, q.kept, q.newest
  FROM (SELECT * FROM counter ORDER BY one DESC LIMIT 1) AS c
  LEFT JOIN q ON true
  WHERE (SELECT count(*) FROM q) <= 50 /* maxQueues */;

  IF NOT FOUND THEN
    RETURN QUERY SELECT * FROM tundish_facts(false);
  END IF;
END $$;
