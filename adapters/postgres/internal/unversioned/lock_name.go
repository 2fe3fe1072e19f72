package unversioned

// LockName returns the text whose hash is the second key of an advisory lock. During a deploy, the last release must
// compute the same text.
func LockName(schema, name string) string { return schema + "/" + name }
