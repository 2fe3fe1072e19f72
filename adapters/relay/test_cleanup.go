package relay

import "context"

type cleanupKey struct{}

// WithTestCleanup returns a context indicating that an inbox opened with it lasts only as long as a test. If the inbox
// has an application database, *cleanup is set to a function that removes the inbox's rows from that database
// (LIB-9.4).
func WithTestCleanup(ctx context.Context, cleanup *func()) context.Context {
	return context.WithValue(ctx, cleanupKey{}, cleanup)
}
