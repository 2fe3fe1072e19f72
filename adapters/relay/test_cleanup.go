package relay

import "context"

type cleanupKey struct{}

// WithTestCleanup says that the inbox that is opened with the returned context ends with a test. If it has an
// application's database, *cleanup is set to a function that removes the inbox's rows from there (LIB-9.4).
func WithTestCleanup(ctx context.Context, cleanup *func()) context.Context {
	return context.WithValue(ctx, cleanupKey{}, cleanup)
}
