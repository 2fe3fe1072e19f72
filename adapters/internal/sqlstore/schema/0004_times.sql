-- Expiry times, scheduled messages and the notes of acks.
--
-- A scheduled message gets its item id only when it is due. With an earlier id, readers could move
-- past that id before the message appears. made_ms is the time of the publish if the message has a
-- delay, and NULL if it has a fixed time.

CREATE TABLE note (
  subscription_id INTEGER NOT NULL REFERENCES subscription (id),
  item_id         INTEGER NOT NULL,
  text            TEXT    NOT NULL,
  PRIMARY KEY (subscription_id, item_id)
) STRICT, WITHOUT ROWID;
CREATE INDEX note_item ON note (item_id);

CREATE TABLE expiry (
  item_id  INTEGER PRIMARY KEY,
  queue_id INTEGER NOT NULL REFERENCES queue (id),
  until_ms INTEGER NOT NULL
) STRICT;
CREATE INDEX expiry_until ON expiry (queue_id, until_ms);

CREATE TABLE scheduled (
  id         INTEGER PRIMARY KEY AUTOINCREMENT,
  queue_id   INTEGER NOT NULL REFERENCES queue (id),
  at_ms      INTEGER NOT NULL,
  made_ms    INTEGER,
  expires_ms INTEGER,
  dedupe     TEXT,
  key        TEXT,
  payload    TEXT    NOT NULL
) STRICT;
CREATE INDEX scheduled_at   ON scheduled (queue_id, at_ms);
CREATE INDEX scheduled_made ON scheduled (queue_id, made_ms) WHERE made_ms IS NOT NULL;
