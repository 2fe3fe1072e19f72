package unversioned

// LockName returns the text whose hash is the second key of an advisory lock. All releases must agree on it.
func LockName(schema, name string) string { return schema + "/" + name }
