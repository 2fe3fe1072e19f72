package unversioned

// sequence numbers the messages that are published in callers' transactions (LIB-4.4).
const sequence = "caller_number"

// createSequence creates the sequence in the last 2^48 numbers that are exact in JSON, which are above nearly
// all that are made from a transaction's id. Its start grows with the time, so that a new schema stays clear
// of the numbers that an import brings from an older one.
//
// Like a function, it is open to all roles. The usual grants on tables leave sequences out, so callers'
// transactions and pg_dump would otherwise lack the right. It reveals only a count.
const createSequence = `
DO $sequence$ BEGIN IF to_regclass('` + sequence + `') IS NULL THEN
  EXECUTE format('CREATE SEQUENCE ` + sequence + ` START %s', (2 ^ 53 - 2 ^ 48 + date_part('epoch', clock_timestamp()) * 2 ^ 16)::bigint);
  GRANT USAGE, SELECT ON SEQUENCE ` + sequence + ` TO PUBLIC;
END IF; END $sequence$;`

// NextCallerNumber returns an expression for the sequence's next number. It is NULL if the sequence is missing
// or the role may not use it, because an error would end the caller's transaction. schema is an SQL string with
// the schema's quoted name.
func NextCallerNumber(schema string) string {
	return "CASE WHEN " + canUseSequence(schema) + " THEN nextval(" + relationIn(schema, sequence) + ") END"
}

func canUseSequence(schema string) string {
	return "has_sequence_privilege(" + relationIn(schema, sequence) + "::oid, 'USAGE')"
}

func relationIn(schema, name string) string { return "to_regclass(" + schema + " || '." + name + "')" }
