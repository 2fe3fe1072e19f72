-- The first schema. Existing inboxes have run this file, so never change it.

-- The only row of tundish holds the schema's number. token holds the commit tokens (PG-3).
CREATE TABLE tundish (version bigint NOT NULL, one boolean PRIMARY KEY DEFAULT true CHECK (one));
INSERT INTO tundish VALUES (0);
CREATE TABLE token (id bigint PRIMARY KEY, lost boolean NOT NULL DEFAULT false);

-- The inbox. Times are Unix seconds, and 0 or NULL means no time.
--
-- Every writer locks the single row of counter (PG-1). Ids come from that row, so they are
-- committed in ascending order. A sequence could commit them out of order, and a reader that
-- continues after the highest id it has seen would miss items. Tables whose rows change often have
-- a low fillfactor, so that an update stays in its page and needs no new index entries.
CREATE TABLE counter (
  one       boolean PRIMARY KEY DEFAULT true CHECK (one),
  commits   bigint NOT NULL DEFAULT 0,
  item      bigint NOT NULL DEFAULT 0,
  pull      bigint NOT NULL DEFAULT 0,
  scheduled bigint NOT NULL DEFAULT 0
) WITH (fillfactor = 10);
INSERT INTO counter DEFAULT VALUES;

CREATE TABLE queue (
  name     text   COLLATE "C" PRIMARY KEY,
  kept     bigint NOT NULL,
  newest   bigint NOT NULL,
  next_seq bigint NOT NULL
) WITH (fillfactor = 50);

CREATE TABLE item (
  id      bigint PRIMARY KEY,
  queue   text   COLLATE "C" NOT NULL,
  seq     bigint NOT NULL,
  created bigint NOT NULL,
  expires bigint,
  key     text   COLLATE "C",
  payload bytea  NOT NULL
);
CREATE UNIQUE INDEX item_queue ON item (queue, id);
CREATE INDEX item_created ON item (queue, created, id);
CREATE INDEX item_key     ON item (queue, key, id) WHERE key IS NOT NULL;
CREATE INDEX item_expires ON item (expires, id)    WHERE expires IS NOT NULL;

CREATE TABLE subscription (
  name       text   COLLATE "C" PRIMARY KEY,
  queue      text   COLLATE "C" NOT NULL,
  rules      text   NOT NULL,
  scan       bigint NOT NULL,
  dropped    bigint NOT NULL,
  errors     bigint NOT NULL,
  parked     bigint NOT NULL,
  last_error text   NOT NULL
) WITH (fillfactor = 50);
CREATE INDEX subscription_queue ON subscription (queue);

CREATE TABLE binding (
  subscription   text   COLLATE "C",
  subscriber     text   COLLATE "C",
  position       bigint NOT NULL,
  next_at        bigint NOT NULL,
  last_pull      bigint NOT NULL,
  dropped        bigint NOT NULL,
  errors         bigint NOT NULL,
  parked         bigint NOT NULL,
  last_error     text   NOT NULL,
  judged_after   bigint NOT NULL,
  judged_through bigint NOT NULL,
  PRIMARY KEY (subscription, subscriber)
) WITH (fillfactor = 50);
CREATE INDEX binding_subscriber ON binding (subscriber);

CREATE TABLE delivery (
  subscriber text   COLLATE "C" PRIMARY KEY,
  at         bigint NOT NULL
) WITH (fillfactor = 50);

CREATE TABLE ack (
  subscription text   COLLATE "C",
  item         bigint,
  owner        text   NOT NULL,
  at           bigint NOT NULL,
  note         text   NOT NULL,
  PRIMARY KEY (subscription, item)
);
CREATE INDEX ack_item ON ack (item);

CREATE TABLE lease (
  subscription text    COLLATE "C",
  item         bigint,
  owner        text    NOT NULL,
  granted      bigint  NOT NULL,
  until        bigint  NOT NULL,
  attempts     bigint  NOT NULL,
  parked       boolean NOT NULL,
  PRIMARY KEY (subscription, item)
);
CREATE INDEX lease_item ON lease (item);

CREATE TABLE shown (
  subscription text COLLATE "C",
  subscriber   text COLLATE "C",
  item         bigint,
  PRIMARY KEY (subscription, subscriber, item)
);
CREATE INDEX shown_item ON shown (item);

CREATE TABLE dedupe (
  queue     text   COLLATE "C",
  id        text   COLLATE "C",
  item      bigint NOT NULL,
  scheduled bigint NOT NULL,
  at        bigint NOT NULL,
  PRIMARY KEY (queue, id)
);
CREATE INDEX dedupe_at ON dedupe (at);

CREATE TABLE scheduled (
  number  bigint  PRIMARY KEY,
  queue   text    COLLATE "C" NOT NULL,
  at      bigint  NOT NULL,
  made    bigint  NOT NULL,
  delayed boolean NOT NULL,
  expires bigint  NOT NULL,
  dedupe  text    NOT NULL,
  key     text    COLLATE "C",
  payload bytea   NOT NULL
);
CREATE INDEX scheduled_at   ON scheduled (at, number);
CREATE INDEX scheduled_made ON scheduled (made) WHERE delayed;

-- The outbox. Times are Unix milliseconds. A missing time is stored as Go's zero time, which sorts before all others.
--
-- The column seq comes from a sequence. Within a lane it follows the order of acceptance, because
-- the lane is locked. Across lanes it is only good for paging, since a lower number can be
-- committed later. since_ms is set while an entry is waiting or being sent, and determines the
-- order in which lanes are served.
CREATE TABLE outbox_entry (
  seq               bigint  GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  id                text    COLLATE "C" NOT NULL UNIQUE,
  workspace         text    COLLATE "C" NOT NULL,
  session           text    COLLATE "C" NOT NULL,
  version           bigint  NOT NULL DEFAULT 1,
  since_ms          bigint,
  client_message_id text    NOT NULL,
  user_id           text    NOT NULL,
  accepted_ms       bigint  NOT NULL,
  status            text    NOT NULL,
  reason            text    NOT NULL,
  last_error        text    NOT NULL,
  unknown           boolean NOT NULL,
  attempts          bigint  NOT NULL,
  attempt_no        bigint  NOT NULL,
  failed_no         bigint  NOT NULL,
  last_attempt_ms   bigint  NOT NULL,
  verify_attempts   bigint  NOT NULL,
  transient_fails   bigint  NOT NULL,
  next_attempt_ms   bigint  NOT NULL,
  prior_since_ms    bigint  NOT NULL,
  deliverer         text    NOT NULL,
  peer_id           text    NOT NULL,
  parked_from       text    NOT NULL,
  parked_error      text    NOT NULL,
  send_token        text    NOT NULL,
  prompt            bytea   NOT NULL,
  model             bytea
);
CREATE INDEX outbox_entry_lane  ON outbox_entry (workspace, session, seq);
CREATE INDEX outbox_entry_since ON outbox_entry (since_ms, seq) WHERE since_ms IS NOT NULL;

CREATE TABLE outbox_delivered (
  LIKE outbox_entry,
  delivered_ms  bigint  NOT NULL,
  hook_done     boolean NOT NULL,
  hook_owner    text    NOT NULL,
  hook_until_ms bigint  NOT NULL,
  hook_runs     bigint  NOT NULL,
  PRIMARY KEY (id)
);
CREATE INDEX outbox_delivered_hook ON outbox_delivered (delivered_ms, id) WHERE NOT hook_done;
CREATE INDEX outbox_delivered_done ON outbox_delivered (delivered_ms, id) WHERE hook_done;

CREATE TABLE outbox_dedupe (
  workspace         text   COLLATE "C",
  session           text   COLLATE "C",
  client_message_id text   COLLATE "C",
  entry_id          text   COLLATE "C" NOT NULL,
  digest            text   NOT NULL,
  accepted_ms       bigint NOT NULL,
  final             text   NOT NULL,
  PRIMARY KEY (workspace, session, client_message_id)
);
CREATE INDEX outbox_dedupe_entry ON outbox_dedupe (entry_id);
CREATE INDEX outbox_dedupe_final ON outbox_dedupe (accepted_ms) WHERE final <> '';

CREATE TABLE outbox_lease (
  workspace   text   COLLATE "C",
  session     text   COLLATE "C",
  token       text   NOT NULL,
  owner       text   NOT NULL,
  acquired_ms bigint NOT NULL,
  until_ms    bigint NOT NULL,
  length_ms   bigint NOT NULL,
  renewals    bigint NOT NULL,
  entry_id    text   NOT NULL,
  PRIMARY KEY (workspace, session)
) WITH (fillfactor = 50);

CREATE TABLE outbox_hold (
  workspace text   COLLATE "C" PRIMARY KEY,
  reason    text   NOT NULL,
  since_ms  bigint NOT NULL
);

CREATE TABLE outbox_figure (
  name  text   COLLATE "C" PRIMARY KEY,
  value bigint NOT NULL
) WITH (fillfactor = 50);

-- The functions of this schema. 0003.sql drops most of them; the ones in use are in the folder functions.
CREATE FUNCTION opening(path text, idle integer, patience integer, shared text, locked text, OUT micros bigint, OUT suspect integer, OUT version bigint)
LANGUAGE plpgsql AS $$
BEGIN
  PERFORM set_config('search_path', path, true), set_config('idle_in_transaction_session_timeout', idle::text, true),
    set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true);
  suspect := 0;
  IF patience > 0 THEN
    PERFORM set_config('lock_timeout', patience::text, true), set_config('synchronous_commit', 'on', true);
    IF shared IS NOT NULL THEN PERFORM pg_advisory_xact_lock_shared(1953853028, hashtext(shared)); END IF;
    IF locked IS NOT NULL THEN PERFORM pg_advisory_xact_lock(1953853028, hashtext(locked)); END IF;
    IF clock_timestamp() > now() + interval '500 ms' THEN
      suspect := 1;
      PERFORM set_config('idle_in_transaction_session_timeout', '250', true);
    END IF;
  END IF;
  micros := extract(epoch FROM clock_timestamp()) * 1000000;
  version := (SELECT t.version FROM tundish AS t);
END $$;

CREATE FUNCTION facts(lock boolean) RETURNS TABLE (commits bigint, item bigint, pull bigint, scheduled bigint,
  due_at bigint, made_at bigint, expires_at bigint, queue text, kept bigint, newest bigint)
LANGUAGE plpgsql AS $$
#variable_conflict use_column
BEGIN
  IF lock THEN PERFORM FROM counter FOR NO KEY UPDATE; END IF;
  RETURN QUERY 
SELECT c.commits, c.item, c.pull, c.scheduled,
  (SELECT at FROM scheduled ORDER BY at LIMIT 1),
  (SELECT made FROM scheduled WHERE delayed ORDER BY made DESC LIMIT 1),
  (SELECT expires FROM item WHERE expires IS NOT NULL ORDER BY expires LIMIT 1),
  q.name, q.kept, q.newest
FROM counter AS c LEFT JOIN (
  SELECT name, kept, newest FROM (SELECT * FROM queue LIMIT 1000) AS found ORDER BY newest DESC LIMIT 51) AS q ON true;
END $$;

CREATE FUNCTION bindings(sub text, who text, leased bigint DEFAULT NULL) RETURNS TABLE (
  name text, queue text, rules text, scan bigint, dropped bigint, errors bigint, parked bigint, last_error text,
  subscription text, subscriber text, "position" bigint, next_at bigint, last_pull bigint,
  b_dropped bigint, b_errors bigint, b_parked bigint, b_last_error text, judged_after bigint, judged_through bigint, newest bigint)
LANGUAGE plpgsql AS $$
BEGIN
  IF leased IS NOT NULL THEN SELECT l.subscription, l.owner INTO sub, who FROM lease AS l WHERE l.item = leased ORDER BY l.subscription LIMIT 1; END IF;
  RETURN QUERY 
SELECT s.name, s.queue, s.rules, s.scan, s.dropped, s.errors, s.parked, s.last_error,
  b.subscription, b.subscriber, b.position, b.next_at, b.last_pull, b.dropped, b.errors, b.parked, b.last_error,
  b.judged_after, b.judged_through, COALESCE((SELECT q.newest FROM queue AS q WHERE q.name = s.queue), 0)
FROM binding AS b JOIN subscription AS s ON s.name = b.subscription
WHERE b.subscriber = $2 AND ($1::text IS NULL OR b.subscription = $1) ORDER BY s.name;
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
