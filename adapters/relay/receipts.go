package relay

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/domain/inbox"
)

// newToken returns the token of a row that is added at a Unix second.
func newToken(now int64) string { return inbox.RowToken(now, rand.Text()) }

// receipts returns this database's receipts. One is named after the database's identity. Its copy is
// named after the path, for a process that has not registered yet. Release 0.5.0 wrote only that one.
func (r *Relay) receipts(ctx context.Context) (receipts []inbox.State, _ error) {
	names := []string{fmt.Sprintf("%s%.8x", statePrefix, sha256.Sum256([]byte(r.path)))}
	if id := r.self.Load().databaseID; id != "" {
		names = append(names, statePrefix+id)
	}
	for _, name := range names {
		receipt, err := r.inbox.State(ctx, name)
		if err != nil {
			return nil, err
		}
		receipts = append(receipts, receipt)
	}
	return receipts, nil
}

// databasesWithReceipts returns the ids of the databases from which the inbox has moved rows.
func (r *Relay) databasesWithReceipts(ctx context.Context) (ids []string, _ error) {
	states, err := r.inbox.States(ctx, statePrefix)
	if err != nil {
		return nil, err
	}

	for _, state := range states {
		// Only a result of rand.Text has capital letters.
		if id := strings.TrimPrefix(state.Name, statePrefix); id != strings.ToLower(id) {
			ids = append(ids, id)
		}
	}
	return ids, nil
}

func tokensIn(receipts []inbox.State) map[string]bool {
	tokens := map[string]bool{}
	for _, receipt := range receipts {
		for token := range strings.FieldsSeq(string(receipt.Data)) {
			tokens[token] = true
		}
	}
	return tokens
}

// publishedTokens returns the tokens of rows that are published, but may not have been deleted. oldest
// is the first row in question. If its dedupe id may have ended, all receipts of the inbox count: 0.5.0 may
// have written one under another path, or the registry may have been lost.
func (r *Relay) publishedTokens(ctx context.Context, own []inbox.State, oldest row) (map[string]bool, error) {
	now, err := r.inbox.Now(ctx)
	if isRecent := now-inbox.TimeOfRowToken(oldest.token) < inbox.DedupeTTL/2; err != nil || isRecent {
		return tokensIn(own), err
	}
	all, err := r.inbox.States(ctx, statePrefix)
	return tokensIn(append(all, own...)), err
}
