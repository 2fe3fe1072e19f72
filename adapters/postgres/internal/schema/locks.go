package schema

// LockClass is the first key of all advisory locks of tundish. It is the ASCII text "tund" as a number. The SQL
// functions spell it out.
const LockClass = "1953853028"

// LockName returns the text whose hash is the second key of an advisory lock. Programs of all releases must compute the
// same text, because a migration waits for their writers.
func LockName(schema, name string) string { return schema + "/" + name }
