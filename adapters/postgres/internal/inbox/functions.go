package inbox

// These queries are part of the SQL functions, so changing one requires a new schema version.
// Package unversioned replaces the functions facts and finish, and has successors of bindings and prefetch_*.
const (
	factsQuery = `
SELECT c.commits, c.item, c.pull, c.scheduled,
  (SELECT at FROM scheduled ORDER BY at LIMIT 1),
  (SELECT made FROM scheduled WHERE delayed ORDER BY made DESC LIMIT 1),
  (SELECT expires FROM item WHERE expires IS NOT NULL ORDER BY expires LIMIT 1),
  q.name, q.kept, q.newest
FROM counter AS c LEFT JOIN (
  SELECT name, kept, newest FROM (SELECT * FROM queue LIMIT 1000) AS found ORDER BY newest DESC LIMIT 51) AS q ON true`
	oldBindings = `
SELECT s.name, s.queue, s.rules, s.scan, s.dropped, s.errors, s.parked, s.last_error,
  b.subscription, b.subscriber, b.position, b.next_at, b.last_pull, b.dropped, b.errors, b.parked, b.last_error,
  b.judged_after, b.judged_through, COALESCE((SELECT q.newest FROM queue AS q WHERE q.name = s.queue), 0)
FROM binding AS b JOIN subscription AS s ON s.name = b.subscription`
	bindingsQuery = oldBindings + `
WHERE b.subscriber = $2 AND ($1::text IS NULL OR b.subscription = $1) ORDER BY s.name`
)

// functions creates SQL functions for the statements of most publishes and pulls. The server plans
// a function's statements once per connection; planning them each time would take longer than
// running them. The functions only read and store. The rules are in domain/inbox.
const functions = `
CREATE FUNCTION facts(lock boolean) RETURNS TABLE (commits bigint, item bigint, pull bigint, scheduled bigint,
  due_at bigint, made_at bigint, expires_at bigint, queue text, kept bigint, newest bigint)
LANGUAGE plpgsql AS $$
#variable_conflict use_column
BEGIN
  IF lock THEN PERFORM FROM counter FOR NO KEY UPDATE; END IF;
  RETURN QUERY ` + factsQuery + `;
END $$;
CREATE FUNCTION bindings(sub text, who text, leased bigint DEFAULT NULL) RETURNS TABLE (
  name text, queue text, rules text, scan bigint, dropped bigint, errors bigint, parked bigint, last_error text,
  subscription text, subscriber text, "position" bigint, next_at bigint, last_pull bigint,
  b_dropped bigint, b_errors bigint, b_parked bigint, b_last_error text, judged_after bigint, judged_through bigint, newest bigint)
LANGUAGE plpgsql AS $$
BEGIN
  IF leased IS NOT NULL THEN SELECT l.subscription, l.owner INTO sub, who FROM lease AS l WHERE l.item = leased ORDER BY l.subscription LIMIT 1; END IF;
  RETURN QUERY ` + bindingsQuery + `;
END $$;
CREATE FUNCTION prefetch_leases(sub text, who text, leased bigint DEFAULT NULL) RETURNS SETOF lease LANGUAGE plpgsql AS $$
BEGIN
  IF leased IS NOT NULL THEN SELECT l.subscription, l.owner INTO sub, who FROM lease AS l WHERE l.item = leased ORDER BY l.subscription LIMIT 1; END IF;
  RETURN QUERY SELECT l.* FROM binding AS b
  CROSS JOIN LATERAL (SELECT * FROM lease AS l WHERE l.subscription = b.subscription ORDER BY l.subscription, l.item LIMIT 33) AS l
  WHERE b.subscriber = who AND ($1 IS NULL OR b.subscription = $1) ORDER BY l.item;
END $$;
CREATE FUNCTION prefetch_acks(sub text, who text) RETURNS SETOF ack LANGUAGE plpgsql AS $$
BEGIN
  RETURN QUERY SELECT a.* FROM binding AS b JOIN subscription AS s ON s.name = b.subscription
  CROSS JOIN LATERAL (SELECT * FROM ack AS a WHERE a.subscription = s.name AND a.item > GREATEST(s.scan, b.position) ORDER BY a.subscription, a.item LIMIT 33) AS a
  WHERE b.subscriber = who AND ($1 IS NULL OR b.subscription = $1) ORDER BY a.item;
END $$;
CREATE FUNCTION prefetch_items(sub text, who text) RETURNS SETOF item LANGUAGE plpgsql AS $$
BEGIN
  RETURN QUERY SELECT i.* FROM (
    SELECT s.queue, min(GREATEST(s.scan, b.position)) AS after FROM binding AS b JOIN subscription AS s ON s.name = b.subscription
    WHERE b.subscriber = who AND ($1 IS NULL OR b.subscription = $1) GROUP BY s.queue) AS q
  CROSS JOIN LATERAL (
    SELECT i.id, i.queue, i.seq, i.created, i.expires, i.key, CASE WHEN octet_length(i.payload) <= 4096 THEN i.payload END
    FROM item AS i WHERE i.queue = q.queue AND i.id > q.after ORDER BY i.queue, i.id LIMIT 9) AS i ORDER BY i.id;
END $$;
CREATE FUNCTION one_item(item bigint) RETURNS SETOF item LANGUAGE plpgsql AS $$
BEGIN RETURN QUERY SELECT * FROM item AS i WHERE i.id = $1; END $$;
CREATE FUNCTION acks_of(item bigint) RETURNS SETOF ack LANGUAGE plpgsql AS $$
BEGIN RETURN QUERY SELECT * FROM ack AS a WHERE a.item = $1; END $$;
CREATE FUNCTION insert_items(into_queue text, last bigint, ids bigint[], created bigint[], expires bigint[], keys text[], payloads bytea[])
RETURNS void LANGUAGE plpgsql AS $$
#variable_conflict use_column
DECLARE
  n bigint := cardinality(ids);
  seq bigint;
BEGIN
  UPDATE queue SET kept = kept + n, newest = last, next_seq = next_seq + n WHERE name = into_queue RETURNING next_seq - n INTO seq;
  IF seq IS NULL THEN
    INSERT INTO queue (name, kept, newest, next_seq) VALUES (into_queue, n, last, n);
    seq := 0;
  END IF;
  IF n = 1 THEN -- in half of the time
    INSERT INTO item (id, queue, seq, created, expires, key, payload)
    VALUES (last, into_queue, seq + 1, created[1], expires[1], keys[1], payloads[1]);
    RETURN;
  END IF;
  INSERT INTO item (id, queue, seq, created, expires, key, payload)
  SELECT i.id, into_queue, seq + i.n, i.created, i.expires, i.key, i.payload
  FROM unnest(ids, created, expires, keys, payloads) WITH ORDINALITY AS i (id, created, expires, key, payload, n);
END $$;
CREATE FUNCTION next_pull(text, bigint) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO delivery (subscriber, at) VALUES ($1, $2) ON CONFLICT (subscriber) DO UPDATE SET at = excluded.at;
END $$;
CREATE FUNCTION put_binding(text, text, bigint, bigint, bigint, bigint, bigint, bigint, text, bigint, bigint) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO binding (subscription, subscriber, position, next_at, last_pull,
    dropped, errors, parked, last_error, judged_after, judged_through)
  SELECT name, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11 FROM subscription WHERE name = $1
  ON CONFLICT (subscription, subscriber) DO UPDATE SET position = excluded.position,
    next_at = excluded.next_at, last_pull = excluded.last_pull, dropped = excluded.dropped,
    errors = excluded.errors, parked = excluded.parked, last_error = excluded.last_error,
    judged_after = excluded.judged_after, judged_through = excluded.judged_through;
  IF NOT FOUND THEN RAISE division_by_zero; END IF;
END $$;
CREATE FUNCTION put_progress(text, bigint, bigint, bigint, bigint, text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  UPDATE subscription SET scan = $2, dropped = $3, errors = $4, parked = $5, last_error = $6 WHERE name = $1;
  IF NOT FOUND THEN RAISE division_by_zero; END IF;
END $$;
CREATE FUNCTION put_lease(text, bigint, text, bigint, bigint, bigint, boolean) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO lease (subscription, item, owner, granted, until, attempts, parked)
  SELECT name, $2, $3, $4, $5, $6, $7 FROM subscription WHERE name = $1
  ON CONFLICT (subscription, item) DO UPDATE SET owner = excluded.owner,
    granted = excluded.granted, until = excluded.until, attempts = excluded.attempts, parked = excluded.parked;
  IF NOT FOUND THEN RAISE division_by_zero; END IF;
END $$;
CREATE FUNCTION put_ack(text, bigint, text, bigint, text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  DELETE FROM lease WHERE subscription = $1 AND item = $2;
  DELETE FROM shown WHERE subscription = $1 AND item = $2;
  INSERT INTO ack (subscription, item, owner, at, note) SELECT name, $2, $3, $4, $5 FROM subscription WHERE name = $1;
  IF NOT FOUND THEN RAISE division_by_zero; END IF;
END $$;
CREATE FUNCTION mark_shown(text, text, bigint[]) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO shown (subscription, subscriber, item) SELECT $1, $2, unnest($3) ON CONFLICT DO NOTHING;
END $$;
CREATE FUNCTION finish(token bigint, last_item bigint, last_pull bigint, last_scheduled bigint) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  UPDATE counter SET commits = commits + 1, item = last_item, pull = last_pull, scheduled = last_scheduled;
  INSERT INTO token (id) VALUES (token);
END $$;
`
