-- tundish_facts returns what each transaction of the inbox reads first: the counters, the times at which something
-- becomes due, and the counts of the busiest queues. There is a row for each queue, or a single row without one. It
-- returns one queue more than Go keeps, to show whether there are others.
--
-- A writer passes true, which locks the counter's row (PG-1). An old snapshot can leave the live rows of counter and
-- queue on the last page of a large table, so the queries reach them through their indexes (PG-6.9).
--
-- Go: newFacts in internal/inbox/facts.go parses the rows, and plainFacts there is the same query.
CREATE OR REPLACE FUNCTION tundish_facts(_lock boolean)
RETURNS TABLE (
  commits bigint, item bigint, pull bigint, scheduled bigint,
  due_at bigint, made_at bigint, expires_at bigint,
  queue text, kept bigint, newest bigint)
LANGUAGE plpgsql
AS $$
#variable_conflict use_column
BEGIN
  IF _lock THEN
    PERFORM FROM counter WHERE one FOR NO KEY UPDATE;
  END IF;

  RETURN QUERY
  SELECT c.commits, c.item, c.pull, c.scheduled,
    (SELECT at FROM scheduled ORDER BY at LIMIT 1),
    (SELECT made FROM scheduled WHERE delayed ORDER BY made DESC LIMIT 1),
    (SELECT expires FROM item WHERE expires IS NOT NULL ORDER BY expires LIMIT 1),
    q.name, q.kept, q.newest
  FROM counter AS c
  LEFT JOIN (
    SELECT name, kept, newest FROM (SELECT * FROM queue ORDER BY name LIMIT 1000) AS found
    ORDER BY newest DESC LIMIT 50 /* maxQueues */ + 1
  ) AS q ON true
  WHERE c.one;
END $$;
