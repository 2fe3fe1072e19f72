-- The failed attempts of jobs. number orders the failures of one job in one subscription. kind is
-- "error", "postponed" or "lost". See inbox.Failure for the other columns.

CREATE TABLE tundish_failure (
  item_id         INTEGER NOT NULL,
  subscription_id INTEGER NOT NULL,
  number          INTEGER NOT NULL,
  round           INTEGER NOT NULL,
  round_ended     INTEGER NOT NULL DEFAULT 0,
  attempt         INTEGER NOT NULL,
  at_ms           INTEGER NOT NULL,
  kind            TEXT    NOT NULL,
  owner           TEXT    NOT NULL,
  error           TEXT    NOT NULL,
  PRIMARY KEY (item_id, subscription_id, number)
) STRICT;
CREATE INDEX tundish_failure_subscription ON tundish_failure (subscription_id, item_id);
