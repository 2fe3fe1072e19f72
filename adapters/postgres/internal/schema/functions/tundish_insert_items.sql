-- tundish_insert_items stores items of one queue, and updates the queue's counts. Each array has the values of one
-- column, and _last is the highest id. The items are numbered consecutively in the column seq.
--
-- Go: Writer.insert in internal/inbox/insert.go.
CREATE OR REPLACE FUNCTION tundish_insert_items(
  _queue text, _last bigint, _ids bigint[], _created bigint[], _expires bigint[], _keys text[], _payloads bytea[])
RETURNS void
LANGUAGE plpgsql
AS $$
DECLARE
  _added bigint := cardinality(_ids);
  _seq bigint; -- of the queue's previous item
BEGIN
  UPDATE queue SET kept = kept + _added, newest = _last, next_seq = next_seq + _added
  WHERE name = _queue
  RETURNING next_seq - _added INTO _seq;
  IF _seq IS NULL THEN
    INSERT INTO queue (name, kept, newest, next_seq) VALUES (_queue, _added, _last, _added);
    _seq := 0;
  END IF;

  IF _added = 1 THEN -- this takes half of the time
    INSERT INTO item (id, queue, seq, created, expires, key, payload)
    VALUES (_last, _queue, _seq + 1, _created[1], _expires[1], _keys[1], _payloads[1]);
    RETURN;
  END IF;
  INSERT INTO item (id, queue, seq, created, expires, key, payload)
  SELECT i.id, _queue, _seq + i.place, i.created, i.expires, i.key, i.payload
  FROM unnest(_ids, _created, _expires, _keys, _payloads) WITH ORDINALITY AS i (id, created, expires, key, payload, place);
END $$;
