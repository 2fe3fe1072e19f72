-- tundish_add_failure adds a failure to a job's history, and keeps that history short.
--
-- Go: it repeats inbox.AppendFailure. Writer.AddFailure in internal/inbox/failure.go calls it, and so does
-- tundish_take_turn.
CREATE OR REPLACE FUNCTION tundish_add_failure(
  _sub text, _item bigint, _attempt bigint, _at bigint, _kind text, _owner text, _error text)
RETURNS void
LANGUAGE plpgsql
SET plan_cache_mode = force_generic_plan SET enable_sort = off SET enable_bitmapscan = off
AS $$
DECLARE
  _last record; -- its fields are NULL if the job has not failed before
  _number bigint;
  _round bigint;
BEGIN
  SELECT ctid AS row_id, number, round, round_ended, kind INTO _last
  FROM tundish_failure WHERE item = _item AND subscription = _sub
  ORDER BY number DESC LIMIT 1;

  -- Consecutive postponements share a row, which keeps the time of the first. A mere repetition writes nothing, so that
  -- it leaves no dead row behind.
  IF _kind = 'postponed' /* inbox.Postponed */ AND _last.kind = _kind AND NOT _last.round_ended THEN
    UPDATE tundish_failure SET attempt = _attempt, owner = _owner, error = _error
    WHERE ctid = _last.row_id AND (attempt, owner, error) <> (_attempt, _owner, _error);
    RETURN;
  END IF;

  _number := COALESCE(_last.number + 1, 1);
  _round := COALESCE(_last.round + _last.round_ended::int, 1);
  INSERT INTO tundish_failure (item, subscription, number, round, round_ended, attempt, at, kind, owner, error)
  VALUES (_item, _sub, _number, _round, false, _attempt, _at, _kind, _owner, _error);

  -- Apart from the recent failures, keep the first of all and the first of this round.
  IF _number > 4 /* inbox.RecentFailures */ THEN
    DELETE FROM tundish_failure
    WHERE item = _item AND subscription = _sub AND number <= _number - 4 /* inbox.RecentFailures */
      AND number <> ALL((
        SELECT ARRAY[min(number), min(number) FILTER (WHERE round = _round)]
        FROM tundish_failure WHERE item = _item AND subscription = _sub)::bigint[]);
  END IF;
END $$;
