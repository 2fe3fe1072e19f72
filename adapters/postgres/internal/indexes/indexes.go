// Package indexes has the indexes that belong to no version of the schema. Every release keeps them
// up to date without knowing them, and all queries work without them (decision 20).
package indexes

// Prefix begins their names, and no name of another index.
const Prefix = "open_lease_"

// Create adds them. They let a worker pass over dead letters, postponed jobs and other ended leases.
// The second and third have conditions that only their own queries imply, so that no other query
// chooses them. Until the statistics know of a new pile, prefetch_leases would read and sort all of it
// in a bitmap scan.
const Create = `
CREATE INDEX IF NOT EXISTS open_lease_until    ON lease (subscription, until, item) WHERE NOT parked;
CREATE INDEX IF NOT EXISTS open_lease_granted  ON lease (subscription, granted)     WHERE NOT parked AND granted IS NOT NULL;
CREATE INDEX IF NOT EXISTS open_lease_attempts ON lease (subscription, attempts)    WHERE NOT parked AND attempts > 0;
ALTER FUNCTION prefetch_leases SET enable_bitmapscan = off;
`

// CreateIfPossible adds them to a schema of an earlier release. It does nothing if the role does not
// own the table, or if it would have to wait for a vacuum, since its caller has the write lock.
const CreateIfPossible = `
DO $$ BEGIN
  IF to_regclass('open_lease_attempts') IS NULL THEN
    LOCK TABLE lease IN SHARE MODE NOWAIT;` + Create + `
  END IF;
EXCEPTION WHEN insufficient_privilege OR lock_not_available THEN NULL;
END $$`
