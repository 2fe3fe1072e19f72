-- tundish_finish ends a regular transaction that has changed the inbox. It stores the counters, and the token that
-- shows whether the commit happened if its answer is lost (PG-3).
--
-- Go: Writer.Finish in internal/inbox/inbox.go.
CREATE OR REPLACE FUNCTION tundish_finish(_token bigint, _last_item bigint, _last_pull bigint, _last_scheduled bigint)
RETURNS void
LANGUAGE plpgsql
AS $$
BEGIN
  UPDATE counter SET commits = commits + 1, item = _last_item, pull = _last_pull, scheduled = _last_scheduled WHERE one;
  INSERT INTO token (id) VALUES (_token);
END $$;
