package inbox

import "github.com/tundish-go/tundish/adapters/postgres/internal/unversioned"

// noEnd is inbox.NoEnd.
const noEnd = "253402300799"

const asTrigger = "() RETURNS trigger LANGUAGE plpgsql SET plan_cache_mode = force_generic_plan SET enable_sort = off SET enable_bitmapscan = off AS $$"

// linesSchema migrates the schema to version 2, for order by key. Only the owner of the tables can run it. So it is not
// among the migrations, which any process runs, and only the rule's first use runs it. Never change it, because
// existing schemas have run it.
//
// The table line indexes the leases of ordered subscriptions by key. A column of lease would change the results of
// running processes' statements, and adding it would wait for a backup. The table gets the owner and the grants of
// lease. A restore of an earlier backup may have left it behind, and its functions too. The caller must have
// made sure that no object of the application has one of these names.
//
// The trigger leave_line repeats inbox.NextInLine. Each ORDER BY and IS TRUE steers the planner to one index.
const linesSchema = `
DO $raise$ DECLARE _grant record; BEGIN
DROP TABLE IF EXISTS line;
CREATE TABLE line (
  item         bigint,
  subscription text    COLLATE "C",
  waits        boolean NOT NULL,
  key          text    COLLATE "C" NOT NULL,
  PRIMARY KEY (item, subscription)
);
CREATE INDEX line_key     ON line (subscription, key, waits, item);
CREATE INDEX lease_parked ON lease (subscription, item) WHERE parked;

CREATE OR REPLACE FUNCTION join_line` + asTrigger + `
DECLARE _sub text;
BEGIN
  FOR _sub IN SELECT DISTINCT subscription FROM added LOOP
    CONTINUE WHEN (SELECT strpos(rules, '"order_by_key":true') FROM subscription WHERE name = ANY(ARRAY[_sub]) ORDER BY name DESC LIMIT 1) = 0;
    INSERT INTO line SELECT a.item, _sub, a.until = ` + noEnd + `, i.key FROM added AS a, LATERAL (SELECT key FROM item WHERE id = a.item LIMIT 1) AS i
    WHERE a.subscription = _sub AND i.key IS NOT NULL;
  END LOOP;
  RETURN NULL;
END $$;
CREATE ` + unversioned.JoinTrigger + `

CREATE OR REPLACE FUNCTION leave_line` + asTrigger + `
DECLARE _left record; _first record;
BEGIN
  FOR _left IN
    WITH places AS (SELECT l.*, g.granted FROM gone AS g, LATERAL (SELECT ctid AS row_id, subscription, key FROM line
        WHERE item = ANY(ARRAY[g.item]) AND (subscription = g.subscription) IS TRUE ORDER BY item LIMIT 1) AS l),
      removed AS (DELETE FROM line WHERE ctid = ANY(ARRAY(SELECT row_id FROM places)))
    SELECT subscription, key, GREATEST(max(granted), 1) AS since FROM places GROUP BY subscription, key
  LOOP
    SELECT ctid AS row_id, item, waits INTO _first FROM line WHERE subscription = _left.subscription AND key = _left.key ORDER BY waits, item LIMIT 1;
    CONTINUE WHEN _first.waits IS NOT TRUE;
    UPDATE line SET waits = false WHERE ctid = _first.row_id;
    UPDATE lease SET granted = _left.since, until = _left.since - 1 WHERE ctid = (
      SELECT ctid FROM lease WHERE item = ANY(ARRAY[_first.item]) AND (subscription = _left.subscription) IS TRUE ORDER BY item LIMIT 1);
  END LOOP;
  RETURN NULL;
END $$;
CREATE TRIGGER leave_line AFTER DELETE ON lease REFERENCING OLD TABLE AS gone EXECUTE FUNCTION leave_line();

EXECUTE format('ALTER TABLE line OWNER TO %1$s; ALTER FUNCTION join_line OWNER TO %1$s; ALTER FUNCTION leave_line OWNER TO %1$s',
  (SELECT relowner::regrole FROM pg_class WHERE oid = 'lease'::regclass));
FOR _grant IN SELECT a.* FROM pg_class, aclexplode(relacl) AS a WHERE oid = 'lease'::regclass LOOP
  EXECUTE format('GRANT %s ON line TO %s', _grant.privilege_type, COALESCE(NULLIF(_grant.grantee, 0)::regrole::text, 'PUBLIC'));
END LOOP;

UPDATE tundish SET version = 2;
END $raise$`
