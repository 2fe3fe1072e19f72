package unversioned

// callerSequence numbers the messages that are published in callers' transactions (LIB-4.4).
const callerSequence = "caller_number"

const (
	lowestStart   = "8725724278030336" // 2^53 - 2^48
	presentStart  = "(" + lowestStart + " + date_part('epoch', clock_timestamp()) * 2 ^ 16)::bigint"
	isOwnSequence = "seqstart >= " + lowestStart // a condition on pg_sequence
)

// createSequence creates the sequence in the last 2^48 numbers that are exact in JSON, which are above nearly
// all that are made from a transaction's id. Its start grows with the time, so that a new schema stays clear
// of the numbers that an import brings from an older one.
//
// Like a function, it is open to all roles. The usual grants on tables leave sequences out, so callers'
// transactions and pg_dump would otherwise lack the right. It reveals only a count.
const createSequence = `EXECUTE format('CREATE SEQUENCE ` + callerSequence + ` START %s', ` + presentStart + `);
  GRANT USAGE, SELECT ON SEQUENCE ` + callerSequence + ` TO PUBLIC;`

// NextCallerNumber returns an expression for the sequence's next number. It is NULL if the sequence is missing
// or the role may not use it, because an error would end the caller's transaction. schema is an SQL string with
// the schema's quoted name.
func NextCallerNumber(schema string) string {
	return "(SELECT nextval(seqrelid)" + fromCallerSequence(schema, "USAGE") + ")"
}

// fromCallerSequence ends a query for the sequence's row of pg_sequence, provided that the role has a right on it.
func fromCallerSequence(schema, right string) string {
	return " FROM pg_sequence WHERE seqrelid = " + relationIn(schema, callerSequence) + " AND " + isOwnSequence +
		" AND has_sequence_privilege(seqrelid, '" + right + "')"
}
