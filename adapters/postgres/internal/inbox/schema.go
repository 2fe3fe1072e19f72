package inbox

// Schema creates the tables of the inbox. Times are Unix seconds, and 0 or NULL means no time.
//
// Every writer locks the single row of counter (PG-1). Ids come from that row, so they are
// committed in ascending order. A sequence could commit them out of order, and a reader that
// continues after the highest id it has seen would miss items. Tables whose rows change often have
// a low fillfactor, so that an update stays in its page and needs no new index entries.
const Schema = `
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
` + functions
