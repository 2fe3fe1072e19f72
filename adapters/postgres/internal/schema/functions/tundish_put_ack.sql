-- tundish_put_ack inserts an ack, and deletes the lease and the shown rows that it replaces. If the subscription is
-- missing, it raises the error that Go reports as "not found" (see db.FailIfNone).
--
-- Go: Writer.putAck in internal/inbox/claim.go.
CREATE OR REPLACE FUNCTION tundish_put_ack(_sub text, _item bigint, _owner text, _at bigint, _note text)
RETURNS void
LANGUAGE plpgsql
AS $$
BEGIN
  DELETE FROM lease WHERE subscription = _sub AND item = _item;
  DELETE FROM shown WHERE subscription = _sub AND item = _item;

  INSERT INTO ack (subscription, item, owner, at, note)
  SELECT name, _item, _owner, _at, _note FROM subscription WHERE name = _sub;
  IF NOT FOUND THEN
    RAISE division_by_zero;
  END IF;
END $$;
