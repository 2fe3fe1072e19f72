package unversioned

import "slices"

// A function that returns a table's row type depends on that table. A dump that is older than the function does not
// drop it, so pg_restore --clean cannot drop the table either, and adds the dump's rows to those that are there. These
// results have the tables' columns, and depend on nothing (PG-16.6).
const (
	leaseColumns = "TABLE (subscription text, item bigint, owner text, granted bigint, until bigint, attempts bigint, parked boolean)"
	ackColumns   = "TABLE (subscription text, item bigint, owner text, at bigint, note text)"
	itemColumns  = "TABLE (id bigint, queue text, seq bigint, created bigint, expires bigint, key text, payload bytea)"
)

// hadRowType reports whether releases 0.8.0 to 0.13.0 created the object as a function that returns a table's row type.
// Unlike other functions, these change under their names, because during a deploy 0.13.0 would bring back one that it
// missed.
func (o object) hadRowType() bool {
	return slices.Contains([]string{
		"prefetch_leases" + ReadSuffix, "prefetch_acks" + ReadSuffix, "prefetch_items" + ReadSuffix,
		"prefetch_leases" + LookupSuffix, "prefetch_acks" + LookupSuffix, "prefetch_items" + LookupSuffix,
	}, o.name)
}

// fromRowTypeFunctions returns a FROM clause with those of the functions that still return a row type.
func fromRowTypeFunctions(schema string, functions ...object) string {
	return " FROM pg_proc WHERE proname = ANY(" + nameArray(functions) + ") AND pronamespace = to_regnamespace(" + schema +
		") AND prorettype <> 'record'::regtype AND " + isOwnRoutine
}

// hasRowTypes returns an expression for whether any function that [object.hadRowType] still returns one.
func hasRowTypes(schema string) string {
	return "EXISTS (SELECT" + fromRowTypeFunctions(schema, only(objects(), object.hadRowType)...) + ")"
}

// replaceRowTypes returns a statement that creates those functions anew, since a result's type cannot be altered. They
// keep their owners and grants, because other roles may be calling them.
//
// It does nothing while an object of [Renew] is missing, as when the application has taken its name. During a deploy,
// 0.13.0 then runs its own Renew before it writes, which would fail on the new functions.
func replaceRowTypes() string {
	functions := only(objects(), object.hadRowType)
	return `
DO $rows$ DECLARE _drops text; _rights text; BEGIN
SELECT string_agg(format('DROP FUNCTION %s;', signature), ''),
  string_agg(format('ALTER FUNCTION %1$s OWNER TO %2$s; REVOKE ALL ON FUNCTION %1$s FROM PUBLIC;', signature, owner) || (
    SELECT COALESCE(string_agg(format('GRANT EXECUTE ON FUNCTION %s TO %s;', signature, COALESCE(NULLIF(grantee, 0)::regrole::text, 'PUBLIC')), ''), '')
    FROM aclexplode(acl)), '')
INTO _drops, _rights
FROM (SELECT oid::regprocedure, proowner::regrole, COALESCE(proacl, acldefault('f', proowner))` + fromRowTypeFunctions(currentSchema, functions...) + `)
  AS found (signature, owner, acl);
IF _drops IS NULL OR ` + lacksRenewed(currentSchema) + ` THEN RETURN; END IF;
EXECUTE _drops;` + join(functions, "", object.create) + `
EXECUTE _rights;
END $rows$;`
}
