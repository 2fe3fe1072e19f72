-- The trigger join_line calls this function, which puts the new leases of ordered subscriptions into their lines.
-- Only a schema that has run lines.sql has the trigger and the table line.
CREATE OR REPLACE FUNCTION tundish_join_line() RETURNS trigger LANGUAGE plpgsql
SET plan_cache_mode = force_generic_plan SET enable_sort = off SET enable_bitmapscan = off AS $$
DECLARE
  _sub text;
BEGIN
  FOR _sub IN SELECT DISTINCT subscription FROM added LOOP
    CONTINUE WHEN (SELECT strpos(rules, '"order_by_key":true') FROM subscription WHERE name = ANY(ARRAY[_sub]) ORDER BY name DESC LIMIT 1) = 0;

    INSERT INTO line (item, subscription, waits, key)
    SELECT a.item, _sub, a.until = 253402300799 /* inbox.NoEnd */, i.key
    FROM added AS a, LATERAL (SELECT key FROM item WHERE id = a.item LIMIT 1) AS i
    WHERE a.subscription = _sub AND i.key IS NOT NULL;
  END LOOP;
  RETURN NULL;
END $$;
