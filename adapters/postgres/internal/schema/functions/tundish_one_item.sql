-- tundish_one_item returns an item, if it exists.
--
-- Go: Writer.Item in internal/inbox/prefetch.go.
CREATE OR REPLACE FUNCTION tundish_one_item(_id bigint)
RETURNS TABLE (id bigint, queue text, created bigint, expires bigint, key text, payload bytea)
LANGUAGE plpgsql
AS $$
BEGIN
  RETURN QUERY SELECT i.id, i.queue, i.created, i.expires, i.key, i.payload FROM item AS i WHERE i.id = _id;
END $$;
