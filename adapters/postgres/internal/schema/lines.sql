-- Adds order by key to a schema, at the rule's first use. It is not a numbered migration, because its triggers fire for
-- every lease. Only the tables' owner can run it. A migration that changes these objects must test tundish.has_lines.
DO $$
DECLARE
  _grant record;
BEGIN
  -- A restore of an older dump may have left the table behind. The application may also have one of that name.
  IF ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = to_regclass('line')) @> '{item, subscription, waits, key}' THEN
    DROP TABLE line;
  END IF;

  -- Indexes the leases of ordered subscriptions by key. Adding a column to lease instead would wait for a backup.
  CREATE TABLE line (
    item         bigint,
    subscription text    COLLATE "C",
    waits        boolean NOT NULL,
    key          text    COLLATE "C" NOT NULL,
    PRIMARY KEY (item, subscription)
  );
  CREATE INDEX line_key     ON line (subscription, key, waits, item);
  CREATE INDEX lease_parked ON lease (subscription, item) WHERE parked;

  -- The first trigger must do nothing while a dump is loaded, because that brings the rows of line itself. A dump
  -- empties the search path, which hides the table (KEY-4.6).
  CREATE TRIGGER join_line AFTER INSERT ON lease REFERENCING NEW TABLE AS added
  WHEN (to_regclass('line') IS NOT NULL) EXECUTE FUNCTION tundish_join_line();
  CREATE TRIGGER leave_line AFTER DELETE ON lease REFERENCING OLD TABLE AS gone EXECUTE FUNCTION tundish_leave_line();

  -- The table gets the owner and the grants of lease.
  EXECUTE format('ALTER TABLE line OWNER TO %s', (SELECT relowner::regrole FROM pg_class WHERE oid = 'lease'::regclass));
  FOR _grant IN SELECT privilege_type, grantee FROM pg_class, aclexplode(relacl) WHERE oid = 'lease'::regclass LOOP
    EXECUTE format('GRANT %s ON line TO %s', _grant.privilege_type, COALESCE(NULLIF(_grant.grantee, 0)::regrole::text, 'PUBLIC'));
  END LOOP;

  UPDATE tundish SET has_lines = true;
EXCEPTION WHEN duplicate_table OR duplicate_object THEN
  RAISE duplicate_object USING MESSAGE = 'order by key needs the name of an object that tundish has not created: ' || SQLERRM;
END $$
