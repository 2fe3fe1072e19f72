// Package unversioned has the indexes and functions that make workers fast, and that belong to no
// version of the schema. Earlier releases work beside them, and this one works without them, since
// only the owner of the tables can create them (decision 20). To change one, give it a new name.
package unversioned

// IndexPrefix begins the names of the indexes, and no name of another index.
const IndexPrefix = "open_lease_"

// indexes let a worker pass over dead letters, postponed jobs and other ended leases. The second and
// third have conditions that only their own queries imply, so that no other query chooses them. Until
// the statistics know of a new pile, prefetch_leases would read and sort all of it in a bitmap scan.
const indexes = `
CREATE INDEX IF NOT EXISTS open_lease_until    ON lease (subscription, until, item) WHERE NOT parked;
CREATE INDEX IF NOT EXISTS open_lease_granted  ON lease (subscription, granted)     WHERE NOT parked AND granted IS NOT NULL;
CREATE INDEX IF NOT EXISTS open_lease_attempts ON lease (subscription, attempts)    WHERE NOT parked AND attempts > 0;
ALTER FUNCTION prefetch_leases SET enable_bitmapscan = off;
`

// These are the statements of a consumer's turn. Each is also the body of a function.
const (
	// NextHeads reads the first $2 items that the subscription $1 has not scanned, and whether it has
	// claimed them. It looks claims up by item: a scan would also pass the leases that acks have deleted
	// since the last vacuum. The planner cannot see the limit, and so reads the index in order.
	NextHeads = `
SELECT id, queue, created, COALESCE(expires, 0),
  $1 = ANY(ARRAY(SELECT subscription FROM ack WHERE item = i.id) || ARRAY(SELECT subscription FROM lease WHERE item = i.id))
FROM item AS i WHERE queue = (SELECT queue FROM subscription WHERE name = $1) AND id > (SELECT scan FROM subscription WHERE name = $1)
ORDER BY id LIMIT (SELECT $2::bigint)`

	// LeasesOn reads the leases on the items $1. The inner order leads the server to the index on item. If a
	// vacuum has found no lease, it thinks the primary key as cheap, and would read all of it for each item.
	LeasesOn = "SELECT * FROM (SELECT * FROM lease WHERE item = ANY($1) ORDER BY item) AS l ORDER BY item, subscription"

	// PutLeases stores leases from an array for each column.
	PutLeases = `
INSERT INTO lease (subscription, item, owner, granted, until, attempts, parked)
SELECT * FROM unnest($1::text[], $2::bigint[], $3::text[], $4::bigint[], $5::bigint[], $6::bigint[], $7::boolean[])
ON CONFLICT (subscription, item) DO UPDATE SET owner = excluded.owner,
  granted = excluded.granted, until = excluded.until, attempts = excluded.attempts, parked = excluded.parked`

	// PutAcks stores acks from an array for each column. IS TRUE keeps the server from planning a join,
	// which might scan the subscription. For the order, see LeasesOn.
	PutAcks = `
WITH l AS (DELETE FROM lease WHERE ctid = ANY(ARRAY(
    SELECT ctid FROM lease WHERE item = ANY($2::bigint[]) AND ((subscription, item) IN (SELECT * FROM unnest($1::text[], $2))) IS TRUE ORDER BY item))),
  s AS (DELETE FROM shown WHERE item = ANY($2) AND ((subscription, item) IN (SELECT * FROM unnest($1, $2))) IS TRUE)
INSERT INTO ack (subscription, item, owner, at, note) SELECT * FROM unnest($1, $2, $3::text[], $4::bigint[], $5::text[])`
)

// functions keep the plans of those statements, also behind a pooler, where nothing can be prepared.
// To parse and plan them for each turn takes the server as long as to run them.
const functions = `
CREATE OR REPLACE FUNCTION next_heads(text, bigint, OUT bigint, OUT text, OUT bigint, OUT bigint, OUT boolean) RETURNS SETOF record` + plannedOnce + `
BEGIN RETURN QUERY ` + NextHeads + `; END $$;
CREATE OR REPLACE FUNCTION leases_on(bigint[]) RETURNS SETOF lease` + plannedOnce + `
BEGIN RETURN QUERY ` + LeasesOn + `; END $$;
CREATE OR REPLACE FUNCTION put_leases(text[], bigint[], text[], bigint[], bigint[], bigint[], boolean[]) RETURNS void` + plannedOnce + `
BEGIN ` + PutLeases + `; END $$;
CREATE OR REPLACE FUNCTION put_acks(text[], bigint[], text[], bigint[], text[]) RETURNS void` + plannedOnce + `
BEGIN ` + PutAcks + `; END $$;
`

const plannedOnce = " LANGUAGE plpgsql SET plan_cache_mode = force_generic_plan AS $$"

// Create adds the indexes and functions to the tables.
const Create = indexes + functions

// HasFunctions asks whether the functions exist and this role may call them. They are created together.
// Some servers give that right to nobody but the owner.
const HasFunctions = "SELECT coalesce(has_function_privilege(to_regproc('put_acks')::oid, 'EXECUTE'), false)"

// CreateIfPossible is Create for a schema of an earlier release. It does nothing if the role does not
// own the tables, or if it would have to wait for a vacuum, since its caller has the write lock.
const CreateIfPossible = `
DO $create$ BEGIN
  IF to_regclass('open_lease_attempts') IS NULL OR to_regproc('put_acks') IS NULL THEN
    LOCK TABLE lease IN SHARE MODE NOWAIT;` + Create + `
  END IF;
EXCEPTION WHEN insufficient_privilege OR lock_not_available THEN NULL;
END $create$`
