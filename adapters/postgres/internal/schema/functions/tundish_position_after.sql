-- tundish_position_after returns a reader's position once tundish_trim_queue has deleted the items _removed. The
-- position passes those of them that precede the reader's next remaining item.
--
-- Go: it repeats inbox.Advance.
CREATE OR REPLACE FUNCTION tundish_position_after(_queue text, _position bigint, _removed bigint[])
RETURNS bigint
LANGUAGE plpgsql
SET plan_cache_mode = force_generic_plan SET enable_sort = off SET enable_bitmapscan = off
AS $$
DECLARE
  _next_kept bigint := (SELECT id FROM item WHERE queue = ANY(ARRAY[_queue]) AND id > _position ORDER BY queue, id LIMIT 1);
BEGIN
  RETURN GREATEST(_position, (SELECT max(id) FROM unnest(_removed) AS id WHERE (id > _next_kept) IS NOT TRUE));
END $$;
