package relay

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/lib/address"
)

const inboxNameState = "tundish-relay/inbox"

// ensureInboxName returns the name by which rows address an inbox, so that one with a mistyped path
// cannot take them (LIB-8.5). The inbox stores its name, and so keeps it when it is moved or mounted
// elsewhere. The name comes from its first location, so a lost inbox that is created again in that
// place gets the rows that have waited for it.
func ensureInboxName(ctx context.Context, in *app.Inbox, location string) (string, error) {
	state, err := in.State(ctx, inboxNameState)
	if err != nil || state.Version != 0 {
		return string(state.Data), err
	}
	name, err := nameOfLocation(location)
	if err != nil {
		return "", err
	}
	_, err = in.CommitState(ctx, app.StateChange{
		Name: inboxNameState, Keep: stateLifetime, Data: func([]int64) ([]byte, error) { return []byte(name), nil },
	})
	if errors.Is(err, app.ErrStateChanged) { // another process came first
		state, err = in.State(ctx, inboxNameState)
		name = string(state.Data)
	}
	return name, err
}

func nameOfLocation(location string) (string, error) {
	if !address.Is(location) {
		return filepath.Abs(location)
	}
	server, _, err := address.CutPassword(location)
	return fmt.Sprintf("server %.8x", sha256.Sum256([]byte(server))), err // its parameters may be secret too
}

// warnOfOtherInbox reports rows that this relay will not move.
func (r *Relay) warnOfOtherInbox(ctx context.Context) error {
	other, err := r.table.otherInbox(ctx)
	if other != "" {
		r.log().WarnContext(ctx, "tundish: messages in Options.AppDB wait for another inbox; open that one, or set the column inbox of tundish_relay to this one",
			"other", other, "this", r.table.inbox)
	}
	return err
}
