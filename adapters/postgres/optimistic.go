package postgres

import (
	"context"
	"encoding/base64"
	"fmt"

	"github.com/tundish-go/tundish/adapters/postgres/db"
	"github.com/tundish-go/tundish/adapters/postgres/internal/oneshot"
	"github.com/tundish-go/tundish/adapters/postgres/internal/unversioned"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/private"
)

// optimisticInsert is the statement that publishes one item, provided that the conditions of
// [private.OptimisticPublish] are met. It does the work of the SQL functions insert_items and
// finish. It runs after the statement that takes the lock, so it sees all earlier commits. It reads
// the queue's remembered limits from the table ack, where states are stored as rows whose
// subscription begins with a space.
//
// The format's arguments are the schema, the conditions for a dedupe id and a key, and dedupeInsert.
// The last two may be empty. $1 and $2 come from [oneshot.Statement], and the other parameters from
// publishOptimistically.
const optimisticInsert = `
WITH c AS (
  UPDATE %[1]s.counter SET commits = commits + 1, item = item + 1
  WHERE one AND (SELECT version FROM %[1]s.tundish) = $2 AND (SELECT kept FROM %[1]s.queue WHERE name = $3) < $4
    AND ((SELECT at FROM %[1]s.scheduled ORDER BY at LIMIT 1) <= $5
      OR (SELECT made FROM %[1]s.scheduled WHERE delayed ORDER BY made DESC LIMIT 1) > $6
      OR (SELECT expires FROM %[1]s.item WHERE expires IS NOT NULL ORDER BY expires LIMIT 1) <= $5) IS NOT TRUE
    AND COALESCE((SELECT note FROM %[1]s.ack WHERE subscription = ' ' || $7), '') = $8 %[2]s
  RETURNING item),
q AS (UPDATE %[1]s.queue SET kept = kept + 1, newest = c.item, next_seq = next_seq + 1 FROM c WHERE name = $3 RETURNING newest, next_seq),
t AS (INSERT INTO %[1]s.token (id) SELECT $1 FROM c) %[3]s
INSERT INTO %[1]s.item (id, queue, seq, created, expires, key, payload)
SELECT newest, $3, next_seq, $5, NULLIF($9::bigint, 0), $10, $11 FROM q RETURNING id`

const (
	dedupeCondition = `AND NOT EXISTS (SELECT FROM %[1]s.dedupe WHERE queue = $3 AND id = $12)
    AND ((SELECT at FROM %[1]s.dedupe ORDER BY at LIMIT 1) < $13) IS NOT TRUE`
	keyCondition = `
    AND NOT EXISTS (SELECT FROM %[1]s.scheduled WHERE to_regclass(%[2]s) IS NOT NULL AND queue = $3 AND key = $10 AND ` + unversioned.NotOvertaken + ` = true)`
	dedupeInsert = ", d AS (INSERT INTO %s.dedupe (queue, id, item, scheduled, at) SELECT $3, $12, item, 0, $5 FROM c)"
)

// maxOptimisticBytes is the size of the largest payload that is published optimistically. The
// payload is transferred after the lock is taken, so a larger one would delay other writers.
const maxOptimisticBytes = 32 << 10

// publishOptimistically tries to store an item in one round trip (PG-6.6). If id is 0 and err is
// nil, nothing was stored, and the caller must publish in the normal way. tried reports whether the
// statement was sent to the server.
func (s *Store) publishOptimistically(ctx context.Context, p private.OptimisticPublish) (id int64, tried bool, err error) {
	item, schema := p.Item, s.db.Quoted()
	if len(item.Payload) > maxOptimisticBytes {
		return 0, false, nil
	}
	args := []any{
		item.Queue, p.Room, item.CreatedAt, inbox.DueAt(item.CreatedAt).MadeAfter,
		inbox.LimitsPrefix + item.Queue, base64.StdEncoding.EncodeToString([]byte(p.Limits)), item.ExpiresAt, item.Key, item.Payload,
	}
	var condition, write string
	if p.Dedupe != "" {
		condition, write = fmt.Sprintf(dedupeCondition, schema), fmt.Sprintf(dedupeInsert, schema)
		args = append(args, p.Dedupe, item.CreatedAt-inbox.DedupeTTL)
	}
	if item.Key != nil {
		condition += fmt.Sprintf(keyCondition, schema, db.Quote(schema+"."+unversioned.KeyIndex))
	}
	return private.Of[oneshot.Func](s.db)(ctx, oneshot.Statement{
		Op: "write to", SQL: fmt.Sprintf(optimisticInsert, schema, condition, write), Args: args,
		RecoverySQL: fmt.Sprintf("SELECT id FROM %s.item WHERE queue = %s AND created = %d", schema, db.Quote(item.Queue), item.CreatedAt),
	})
}
