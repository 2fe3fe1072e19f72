package inbox

// noEnd is lines.NoEnd in milliseconds.
const noEnd = "253402300799000"

// firstOfRest selects what lines.First returns for the line of the deleted lease old, without that lease.
const firstOfRest = `(SELECT item_id FROM line WHERE subscription_id = old.subscription_id AND item_id <> old.item_id
    AND key = (SELECT key FROM line WHERE item_id = old.item_id AND subscription_id = old.subscription_id) ORDER BY waits, item_id LIMIT 1)`

// SchemaV5 creates what order by key needs. Earlier releases refuse the database afterward, so only the rule's
// first use runs it.
//
// The table line indexes the leases of ordered subscriptions by key. The trigger leave_line repeats lines.Next. With
// the index lease_parked, a search for dead letters passes over the waiting jobs.
const SchemaV5 = `
CREATE TABLE line (
  item_id         INTEGER NOT NULL,
  subscription_id INTEGER NOT NULL,
  waits           INTEGER NOT NULL,
  key             TEXT    NOT NULL,
  PRIMARY KEY (item_id, subscription_id)
) STRICT, WITHOUT ROWID;
CREATE INDEX line_key     ON line (subscription_id, key, waits, item_id);
CREATE INDEX lease_parked ON lease (subscription_id, parked, item_id) WHERE parked = 1;

CREATE TRIGGER join_line AFTER INSERT ON lease
WHEN (SELECT instr(rules, '"order_by_key":true') FROM subscription WHERE id = new.subscription_id) BEGIN
  INSERT INTO line SELECT id, new.subscription_id, new.until_ms = ` + noEnd + `, key FROM item WHERE id = new.item_id AND key IS NOT NULL
  ON CONFLICT DO NOTHING;
END;

CREATE TRIGGER leave_line AFTER DELETE ON lease
WHEN EXISTS (SELECT 1 FROM line WHERE item_id = old.item_id AND subscription_id = old.subscription_id) BEGIN
  UPDATE lease SET granted_ms = max(old.granted_ms, 1000), until_ms = max(old.granted_ms, 1000) - 1000
  WHERE until_ms = ` + noEnd + ` AND subscription_id = old.subscription_id AND item_id = ` + firstOfRest + `;
  UPDATE line SET waits = 0 WHERE waits AND subscription_id = old.subscription_id AND item_id = ` + firstOfRest + `;
  DELETE FROM line WHERE item_id = old.item_id AND subscription_id = old.subscription_id;
END;

PRAGMA user_version = 5;
`
