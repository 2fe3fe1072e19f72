package tundish

import "context"

// OpenWithHome is Open for a user with another home folder. Setting HOME would not do, because the
// folder comes from the system's user database.
func OpenWithHome(ctx context.Context, o Options, folder string) (*Inbox, error) {
	return opener{o, func() (string, error) { return folder, nil }}.open(ctx)
}
