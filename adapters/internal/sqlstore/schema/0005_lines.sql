-- Order by key.
--
-- The table line indexes the leases of ordered subscriptions by key. With the index lease_parked, a
-- search for dead letters passes over the waiting jobs.
--
-- The table line_key gives each line a number: the id of the job that began it. Lines take turns in
-- about that order, so the jobs of one commit share pages of line_order. In an index by key, each
-- would change a page of its own.
--
-- The trigger leave_line repeats inbox.NextInLine. Its subquery selects what inbox.FirstInLine returns
-- for the line of the deleted lease, without that lease. 253402300799000 is inbox.NoEnd in milliseconds.

CREATE TABLE line (
  item_id         INTEGER NOT NULL,
  subscription_id INTEGER NOT NULL,
  number          INTEGER NOT NULL,
  waits           INTEGER NOT NULL,
  key             TEXT    NOT NULL,
  PRIMARY KEY (item_id, subscription_id)
) STRICT, WITHOUT ROWID;
CREATE TABLE line_key (
  subscription_id INTEGER NOT NULL,
  key             TEXT    NOT NULL,
  number          INTEGER NOT NULL,
  PRIMARY KEY (subscription_id, key)
) STRICT, WITHOUT ROWID;
CREATE INDEX line_order   ON line (subscription_id, number, waits, item_id);
CREATE INDEX lease_parked ON lease (subscription_id, parked, item_id) WHERE parked = 1;

CREATE TRIGGER join_line AFTER INSERT ON lease
WHEN (SELECT instr(rules, '"order_by_key":true') FROM subscription WHERE id = new.subscription_id) BEGIN
  INSERT INTO line_key SELECT new.subscription_id, key, id FROM item WHERE id = new.item_id AND key IS NOT NULL ON CONFLICT DO NOTHING;
  INSERT INTO line SELECT id, subscription_id, number, new.until_ms = 253402300799000, key FROM item CROSS JOIN line_key USING (key)
  WHERE id = new.item_id AND subscription_id = new.subscription_id ON CONFLICT DO NOTHING;
END;

CREATE TRIGGER leave_line AFTER DELETE ON lease
WHEN EXISTS (SELECT 1 FROM line WHERE item_id = old.item_id AND subscription_id = old.subscription_id) BEGIN
  UPDATE lease SET granted_ms = max(old.granted_ms, 1000), until_ms = max(old.granted_ms, 1000) - 1000
  WHERE until_ms = 253402300799000 AND subscription_id = old.subscription_id AND item_id = (SELECT item_id FROM line WHERE subscription_id = old.subscription_id AND item_id <> old.item_id
    AND number = (SELECT number FROM line WHERE item_id = old.item_id AND subscription_id = old.subscription_id) ORDER BY waits, item_id LIMIT 1);
  UPDATE line SET waits = 0 WHERE waits AND subscription_id = old.subscription_id AND item_id = (SELECT item_id FROM line WHERE subscription_id = old.subscription_id AND item_id <> old.item_id
    AND number = (SELECT number FROM line WHERE item_id = old.item_id AND subscription_id = old.subscription_id) ORDER BY waits, item_id LIMIT 1);
  DELETE FROM line WHERE item_id = old.item_id AND subscription_id = old.subscription_id;
END;

CREATE TRIGGER end_line AFTER DELETE ON line
WHEN NOT EXISTS (SELECT 1 FROM line WHERE subscription_id = old.subscription_id AND number = old.number) BEGIN
  DELETE FROM line_key WHERE subscription_id = old.subscription_id AND key = old.key;
END;
