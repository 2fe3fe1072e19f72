-- tundish_next_pull records the time of a subscriber's last delivery. tundish_finish stores the pull's number.
--
-- Go: Writer.NextPull in internal/inbox/binding.go.
CREATE OR REPLACE FUNCTION tundish_next_pull(_who text, _now bigint)
RETURNS void
LANGUAGE plpgsql
AS $$
BEGIN
  INSERT INTO delivery (subscriber, at) VALUES (_who, _now)
  ON CONFLICT (subscriber) DO UPDATE SET at = excluded.at;
END $$;
