-- tundish_mark_shown records that a subscriber has been shown some items.
--
-- Go: Writer.MarkShown in internal/inbox/claim.go.
CREATE OR REPLACE FUNCTION tundish_mark_shown(_sub text, _who text, _items bigint[])
RETURNS void
LANGUAGE plpgsql
AS $$
BEGIN
  INSERT INTO shown (subscription, subscriber, item) SELECT _sub, _who, unnest(_items)
  ON CONFLICT DO NOTHING;
END $$;
