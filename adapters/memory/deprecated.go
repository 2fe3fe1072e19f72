package memory

// Place is the former name of [Database].
//
// Deprecated: Use [Database].
type Place = Database
