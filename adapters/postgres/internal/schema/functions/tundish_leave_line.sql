-- The trigger leave_line calls this function, which takes deleted leases out of their lines, and lets the next job of
-- each key run. It repeats inbox.NextInLine. Each ORDER BY and IS TRUE steers the planner to one index.
-- Only a schema that has run lines.sql has the trigger and the table line.
CREATE OR REPLACE FUNCTION tundish_leave_line() RETURNS trigger LANGUAGE plpgsql
SET plan_cache_mode = force_generic_plan SET enable_sort = off SET enable_bitmapscan = off AS $$
DECLARE
  _left record;
  _first record;
BEGIN
  FOR _left IN
    WITH places AS (
      SELECT l.row_id, l.subscription, l.key, g.granted
      FROM gone AS g, LATERAL (
        SELECT ctid AS row_id, subscription, key FROM line
        WHERE item = ANY(ARRAY[g.item]) AND (subscription = g.subscription) IS TRUE ORDER BY item LIMIT 1) AS l
    ), removed AS (
      DELETE FROM line WHERE ctid = ANY(ARRAY(SELECT row_id FROM places))
    )
    SELECT subscription, key, GREATEST(max(granted), 1) AS since FROM places GROUP BY subscription, key
  LOOP
    SELECT ctid AS row_id, item, waits INTO _first
    FROM line WHERE subscription = _left.subscription AND key = _left.key ORDER BY waits, item LIMIT 1;
    CONTINUE WHEN _first.waits IS NOT TRUE;

    UPDATE line SET waits = false WHERE ctid = _first.row_id;
    UPDATE lease SET granted = _left.since, until = _left.since - 1 WHERE ctid = (
      SELECT ctid FROM lease WHERE item = ANY(ARRAY[_first.item]) AND (subscription = _left.subscription) IS TRUE ORDER BY item LIMIT 1);
  END LOOP;
  RETURN NULL;
END $$;
