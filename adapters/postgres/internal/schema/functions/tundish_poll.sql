-- tundish_poll tells a waiting consumer whether a turn is worth the lock (PG-6.21). In its results, NULL means false.
-- scanned is the subscription's position. It is NULL if the version or the rules differ from the caller's, if the
-- subscriber is not bound, or if a delay has begun by a wrong clock (STO-7).
--
-- The statements need not see the same snapshot, because the next poll finds what this one misses.
--
-- Go: DB.Poll in internal/db/poll.go turns the results into a storage.Prospect.
CREATE OR REPLACE FUNCTION tundish_poll(
  _path text, _version bigint, _sub text, _who text, _queue text, _rules text, _now bigint,
  OUT micros bigint, OUT scanned bigint,
  OUT has_report boolean, OUT has_due boolean, OUT has_new boolean, OUT has_retry boolean, OUT is_paused boolean)
LANGUAGE plpgsql
SET plan_cache_mode = force_generic_plan SET enable_sort = off SET enable_bitmapscan = off
SET enable_seqscan = off SET jit = off
AS $$
DECLARE
  unused text := set_config('search_path', _path, true);
  _paused boolean;
  _wanted bigint;       -- how many items the waiting turns will take
  _is_released boolean; -- one of them will release the due messages
BEGIN
  micros := (date_part('epoch', clock_timestamp()) * 1000000)::bigint;
  SELECT s.scan, s.paused,
    s.dropped + s.errors + s.parked + b.dropped + b.errors + b.parked > 0,
    (SELECT at FROM scheduled ORDER BY at LIMIT 1) <= _now,
    (SELECT newest FROM queue WHERE name = ANY(ARRAY[_queue]) ORDER BY name DESC LIMIT 1) > s.scan
  INTO scanned, _paused, has_report, has_due, has_new
  FROM (SELECT * FROM subscription WHERE name = ANY(ARRAY[_sub]) ORDER BY name DESC LIMIT 1) AS s,
    (SELECT * FROM binding WHERE subscription = ANY(ARRAY[_sub]) AND subscriber = _who ORDER BY subscription DESC LIMIT 1) AS b
  WHERE s.rules = _rules AND (SELECT version FROM tundish) = _version;

  IF has_due IS NOT NULL THEN -- some queue has a scheduled message
    IF (SELECT made FROM scheduled WHERE delayed AND made > _now + 60 /* inbox.clockSlack */ ORDER BY made LIMIT 1) IS NOT NULL THEN
      scanned := NULL;
    END IF;
    IF has_due THEN
      has_due := (SELECT number FROM scheduled WHERE queue = _queue AND at + 0 <= _now ORDER BY at + 0, number LIMIT 1) IS NOT NULL;
    END IF;
  END IF;

  -- Leave out the work that the turns in tundish_request will do. With slow commits, many consumers would otherwise
  -- queue for the same item. A request may have been abandoned, so it counts only for a quarter of a second.
  IF has_new OR has_due THEN
    SELECT sum((turn)._wanted), bool_or((publish)._now IS NOT NULL) INTO _wanted, _is_released
    FROM tundish_request WHERE arrived > micros - 250000 AND arrived < micros + 250000 AND (turn)._sub = _sub;
    IF _is_released THEN
      has_due := false;
    END IF;
    IF _wanted > 0 AND has_new THEN
      has_new := (
        SELECT id FROM item WHERE queue = ANY(ARRAY[_queue]) AND id > scanned ORDER BY queue, id OFFSET _wanted LIMIT 1
      ) IS NOT NULL;
    END IF;
  END IF;

  -- This repeats inbox.LeaseExpiry.Ended.
  IF has_new IS NOT TRUE THEN
    has_retry := (
      SELECT item FROM lease WHERE subscription = _sub AND NOT parked AND until <= _now ORDER BY until, item LIMIT 1
    ) IS NOT NULL OR (
      SELECT granted FROM lease WHERE subscription = _sub AND NOT parked AND granted > _now + 60 /* inbox.clockSlack */
      ORDER BY granted LIMIT 1
    ) IS NOT NULL;
  END IF;

  IF has_new OR has_retry THEN
    is_paused := _paused;
  END IF;
END $$;
