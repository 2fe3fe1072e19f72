-- States and pauses. Until version 5, both were rows of the table counter, in an encoding that SQL
-- cannot read. inbox.UpgradeStates moves them here after this version's files have run.

-- expires_ms is 0 if the state does not expire.
CREATE TABLE tundish_state (
  name       TEXT    PRIMARY KEY,
  version    INTEGER NOT NULL,
  expires_ms INTEGER NOT NULL,
  data       BLOB    NOT NULL
) STRICT;

ALTER TABLE subscription ADD paused INTEGER NOT NULL DEFAULT 0;

-- See inbox.Binding.
ALTER TABLE binding ADD counts_leases INTEGER NOT NULL DEFAULT 0;
