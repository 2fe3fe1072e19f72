package postgres_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/test/short"
)

func placeOn(server *pgtest.Server, schema string) place {
	return place{server: server, schema: schema, address: server.Address(schema)}
}

// loadAsIfCreatedHere loads a dump of the last release, and records the identity that this would have on the server.
func (p place) loadAsIfCreatedHere(t *testing.T) {
	t.Helper()
	model := placeOn(p.server, p.schema+"_model")
	model.prepare(t)
	p.loadReleased(t, "0.14.0")
	p.forgetClock(t)
	p.runScript(t, `UPDATE @.ack SET note = regexp_replace(identity, '^\d+', '@.tundish'::regclass::oid::text)
FROM @_model.tundish WHERE subscription = E'\ttimeline'`)
}

// firstSkippedID is below all ids that follow a failover, and above those of the recorded dumps.
const firstSkippedID = 1_000_000

// Rules: PG-14.1
func TestFailoverBeforeTheMigrationIsStillNoticed(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	primary, standby := startPair(t, false)
	stayed, failedOver := placeOn(primary, "s"), placeOn(standby, "s")
	stayed.loadAsIfCreatedHere(t)
	catchUp(t, primary, standby)
	standby.Query(t, "SELECT pg_promote()")

	stayed.prepare(t)
	failedOver.prepare(t)

	if id := newClient(t, stayed.address).publish(t); id >= firstSkippedID {
		t.Errorf("without a failover, the next id is %d", id)
	}
	if id := newClient(t, failedOver.address).publish(t); id < firstSkippedID {
		t.Errorf("after the failover, the next id is %d", id)
	}
	failedOver.expectValue(t, "SELECT count(*) > 0 FROM @.outbox_entry WHERE unknown AND status = 'parked'", "t")
}

// move is a logical replication of one schema.
type move struct{ source, target place }

// startMove copies the definitions of source to the target server, and waits until all rows have followed.
func startMove(t *testing.T, source place, target *pgtest.Server) move {
	m, file := move{source, placeOn(target, source.schema)}, t.TempDir()+"/definitions.sql"
	source.mustRunShell(t, `pg_dump --schema-only -n "$schema" -f "$1" "$server"`, file)
	m.target.mustRunShell(t, `psql -qX -v ON_ERROR_STOP=1 -f "$1" "$server"`, file)
	source.runScript(t, "CREATE PUBLICATION @ FOR TABLES IN SCHEMA @")
	target.Query(t, fmt.Sprintf("CREATE SUBSCRIPTION %s CONNECTION 'host=%s user=%s dbname=postgres' PUBLICATION %[1]s",
		source.schema, socketFolder(t, source.server), pgtest.User))
	eventually(t, "the tables are copied", func() bool {
		return target.Query(t, "SELECT bool_and(srsubstate = 'r') FROM pg_subscription_rel") == "true"
	})
	return m
}

// finish waits until the target has all changes, and ends the replication.
func (m move) finish(t *testing.T) {
	m.source.runScript(t, "INSERT INTO @.token VALUES (1)")
	eventually(t, "the target has caught up", func() bool { return m.target.value(t, "SELECT id FROM @.token WHERE id = 1") == "1" })
	m.target.server.Query(t, "DROP SUBSCRIPTION "+m.target.schema)
}

// Rules: PG-14.4, PG-16.7
func TestMovesByLogicalReplication(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	settings := pgtest.Settings{Config: []string{
		"wal_level=logical", "max_wal_senders=10", "max_sync_workers_per_subscription=3", "wal_retrieve_retry_interval=50ms", "wal_writer_delay=10ms",
	}}
	from, to := pgtest.Start(t, settings), pgtest.Start(t, settings)

	t.Run("an old inbox is migrated after its move", func(t *testing.T) {
		source := placeOn(from, "old")
		source.loadAsIfCreatedHere(t)
		m := startMove(t, source, to)

		m.target.expectRefusedMigration(t, domain.Busy, "finish the move")
		m.finish(t)
		m.target.prepare(t)

		if moved, want := m.target.allFacts(t, 1), source.allFacts(t, 0); !slices.Equal(moved, want) {
			t.Errorf("the target has %q, and lacks %q", without(moved, want), without(want, moved))
		}
		c := newClient(t, m.target.address)
		if id := c.publish(t); id < firstSkippedID {
			t.Errorf("after the move, the next id is %d", id)
		}
		c.wantFindings(t)
	})

	t.Run("a new inbox moves whole", func(t *testing.T) {
		source := placeOn(from, "new")
		newClient(t, source.address).mustSetOrder(t, true)
		m := startMove(t, source, to)
		source.useAndLeaveFacts(t)
		source.runScript(t, "UPDATE @.tundish_receipt SET expires = 0; UPDATE @.tundish_failure SET at = 2") // an update needs a replica identity

		m.finish(t)
		m.target.prepare(t)

		if moved, want := m.target.allFacts(t, 1), source.allFacts(t, 1); !slices.Equal(moved, want) {
			t.Errorf("the target has %q, and lacks %q", without(moved, want), without(want, moved))
		}
		m.target.useEverything(t)
	})

	// The source does not refuse, because many servers publish all of their tables for other purposes.
	t.Run("a migration of the source stops the move, and leaves the target whole", func(t *testing.T) {
		source := placeOn(from, "early")
		source.loadAsIfCreatedHere(t)
		m := startMove(t, source, to)
		copied := m.target.fingerprint(t)

		source.prepare(t)

		eventually(t, "the replication fails", func() bool {
			return m.target.value(t, "SELECT apply_error_count > 0 FROM pg_stat_subscription_stats WHERE subname = '@'") == "t"
		})
		if m.target.fingerprint(t) != copied {
			t.Error("the target has got a part of the migration")
		}
		m.target.expectRefusedMigration(t, domain.Busy, "finish the move")
	})
}
