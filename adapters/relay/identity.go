package relay

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/tundish-go/tundish/adapters/relay/internal/adoption"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/lib/syspath"
)

// An inbox has an identity, and a name by which rows address it (LIB-8.5). Release 0.5.0 has named inboxes by their
// first paths, which repeat in containers. Such an inbox keeps its name, because the application's stored rows have it,
// unless another inbox turns out to have it too. Every other inbox has its id in its name.
const (
	statePrefix   = "tundish-relay/"
	nameState     = statePrefix + "inbox"
	identityState = statePrefix + "identity"

	firstDatabaseState = statePrefix + "first-database" // has a member's databaseID

	stateLifetime = 100 * 365 * 24 * time.Hour
)

func uniqueName(self adoption.Identity) string { return self.FirstPath + "#" + self.ID }

// ensureIdentity returns the identity and the name of an inbox. It stores them if they are missing. path
// is the result of pathOf.
func ensureIdentity(ctx context.Context, in *app.Internal, path string) (self adoption.Identity, name string, err error) {
	named, err := in.State(ctx, nameState)
	if err != nil {
		return self, "", err
	}

	identified, err := in.State(ctx, identityState)
	if err == nil && identified.Version == 0 {
		if self, err = newIdentity(ctx, in, path, named); err == nil {
			identified, err = replaceState(ctx, in, identified, domain.JSON(self))
		}
	}
	if err != nil {
		return self, "", err
	}
	if self, err = parseIdentity(identified); err != nil {
		return self, "", err
	}

	if named.Version == 0 {
		named, err = replaceState(ctx, in, named, uniqueName(self))
	}
	return self, string(named.Data), err
}

func parseIdentity(stored inbox.State) (self adoption.Identity, _ error) {
	if err := json.Unmarshal(stored.Data, &self); err != nil {
		return self, &domain.Error{Code: domain.Corrupt, Text: fmt.Sprintf("the state %q is damaged", identityState), Err: err, Remedy: "restore a backup"}
	}
	return self, nil
}

// newIdentity returns an identity for an inbox without one. named exists if 0.5.0 has named the inbox.
func newIdentity(ctx context.Context, in *app.Internal, path string, named inbox.State) (self adoption.Identity, err error) {
	self.ID = rand.Text()[:12] // 60 bits; each row has them three times, with its indexes
	if named.Version != 0 {
		self.FirstPath, self.CreatedAt = string(named.Data), named.ExpiresAt-int64(stateLifetime/time.Second)
		return self, nil
	}
	self.FirstPath = path
	self.CreatedAt, err = in.Now(ctx)
	return self, err
}

// pathOf returns the FirstPath of an inbox that is created in a file, or at the address of a server.
func pathOf(location string) (string, error) {
	if !address.Is(location) {
		return syspath.Abs(location)
	}
	server, _, err := address.CutPassword(location)
	return fmt.Sprintf("server %.8x", sha256.Sum256([]byte(server))), err // its parameters may be secret too
}

// takeUniqueName gives the inbox the name that has its id.
func (r *Relay) takeUniqueName(ctx context.Context, self adoption.Identity) error {
	named, err := r.inbox.State(ctx, nameState)
	if err == nil {
		_, err = replaceState(ctx, r.inbox, named, uniqueName(self))
	}
	return err
}

// isFirstDatabase reports whether the database with an id is the first that the inbox has used. The first call
// for an inbox records the answer.
func (r *Relay) isFirstDatabase(ctx context.Context, id string) (bool, error) {
	recorded, err := r.inbox.State(ctx, firstDatabaseState)
	if err == nil && recorded.Version == 0 {
		var moved []string
		if moved, err = r.databasesWithReceipts(ctx); err == nil {
			recorded, err = replaceState(ctx, r.inbox, recorded, adoption.FirstDatabase(id, moved))
		}
	}
	return string(recorded.Data) == id, err
}

// replaceState stores text in place of old, unless another process has come first. It returns the state
// as it is then.
func replaceState(ctx context.Context, in *app.Internal, old inbox.State, text string) (inbox.State, error) {
	done, err := in.CommitState(ctx, changeOf(old, text))
	if errors.Is(err, app.ErrStateChanged) {
		return in.State(ctx, old.Name)
	}
	return done.State, err
}

func changeOf(old inbox.State, text string) app.StateChange {
	return app.StateChange{Name: old.Name, Version: old.Version, Keep: stateLifetime, Data: func([]int64) ([]byte, error) { return []byte(text), nil }}
}
