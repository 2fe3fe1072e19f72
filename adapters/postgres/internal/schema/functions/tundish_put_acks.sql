-- tundish_put_acks inserts many acks, and deletes the leases and the shown rows that they replace. Each array has the
-- values of one column. IS TRUE keeps the planner from using a join, which might scan all rows of the subscription.
-- tundish_leases_on explains the ORDER BY.
--
-- Go: Writer.PutAck in internal/inbox/bulk.go.
CREATE OR REPLACE FUNCTION tundish_put_acks(_subs text[], _items bigint[], _owners text[], _at bigint[], _notes text[])
RETURNS void
LANGUAGE plpgsql
SET plan_cache_mode = force_generic_plan
AS $$
BEGIN
  WITH deleted_leases AS (
    DELETE FROM lease WHERE ctid = ANY(ARRAY(
      SELECT ctid FROM lease
      WHERE item = ANY(_items) AND ((subscription, item) IN (SELECT * FROM unnest(_subs, _items))) IS TRUE
      ORDER BY item))
  ),
  deleted_shown AS (
    DELETE FROM shown
    WHERE item = ANY(_items) AND ((subscription, item) IN (SELECT * FROM unnest(_subs, _items))) IS TRUE
  )
  INSERT INTO ack (subscription, item, owner, at, note)
  SELECT * FROM unnest(_subs, _items, _owners, _at, _notes);
END $$;
