-- tundish_acks_of returns the acks of an item in all subscriptions.
--
-- Go: Writer.Item in internal/inbox/prefetch.go.
CREATE OR REPLACE FUNCTION tundish_acks_of(_item bigint)
RETURNS TABLE (subscription text, item bigint, owner text, at bigint, note text)
LANGUAGE plpgsql
AS $$
BEGIN
  RETURN QUERY SELECT a.subscription, a.item, a.owner, a.at, a.note FROM ack AS a WHERE a.item = _item;
END $$;
