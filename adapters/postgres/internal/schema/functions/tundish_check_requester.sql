-- tundish_check_requester refuses the request of a role that could not carry it out itself, because the request will
-- run with the rights of another role (PG-6.18). Grants on tundish_request are not enough: default privileges may give
-- any role the right to insert.
--
-- Go: no code calls it. It guards the table in which tundish_group_commit leaves requests.
CREATE OR REPLACE FUNCTION tundish_check_requester()
RETURNS trigger
LANGUAGE plpgsql
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan
AS $$
BEGIN
  -- Checking each right is slow, so the inbox's owner is spared that. It can grant itself any of them.
  IF pg_has_role((SELECT relowner FROM pg_class WHERE oid = to_regclass(quote_ident(TG_TABLE_SCHEMA) || '.tundish')), 'USAGE') THEN
    RETURN NULL;
  END IF;

  IF (
    SELECT bool_and((
      has_table_privilege(current_user, table_id, 'SELECT') AND has_table_privilege(current_user, table_id, 'INSERT')
      AND has_table_privilege(current_user, table_id, 'UPDATE') AND has_table_privilege(current_user, table_id, 'DELETE')
    ) IS TRUE)
    FROM (
      SELECT to_regclass(quote_ident(TG_TABLE_SCHEMA) || '.' || unnest(ARRAY[
        'counter', 'queue', 'item', 'subscription', 'binding', 'delivery', 'ack', 'lease', 'shown', 'dedupe',
        'scheduled', 'token', 'tundish_state', 'tundish_failure', 'tundish_receipt']))::oid AS table_id
    ) AS listed
  ) THEN
    RETURN NULL;
  END IF;

  RAISE insufficient_privilege USING MESSAGE = 'only a role that may write all tables of the inbox may leave a request';
END $$;

CREATE OR REPLACE TRIGGER tundish_check_requester AFTER INSERT OR UPDATE ON tundish_request
FOR EACH ROW WHEN (NOT NEW.served) EXECUTE FUNCTION tundish_check_requester();
