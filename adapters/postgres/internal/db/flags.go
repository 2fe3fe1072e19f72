package db

// HasReadFunctions is always true, because no function is optional.
func (db *DB) HasReadFunctions() bool { return true }

// HasLookupFunctions is always true, because no function is optional.
func (db *DB) HasLookupFunctions() bool { return true }

func (db *DB) hasOneShotFunctions() bool { return true }
