package librarytest

import (
	"context"
	"crypto/rand"
	"database/sql"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/adapters/sqlite"
	"github.com/tundish-go/tundish/app/outbox"
	rules "github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/storage"
)

const (
	recordedFolder = "../../../cmd/tundish/testdata/released/"
	// factsRecordedAt is the time at which record-facts.sh has left its databases, in Unix seconds.
	factsRecordedAt = 1_800_000_000
)

// oldOutbox is a database that a release has recorded. It stays as it is until migrate is called.
type oldOutbox struct {
	db      *sql.DB
	migrate func() storage.Outbox
}

func oldOutboxInFile(t *testing.T, archive string) oldOutbox {
	t.Helper()
	folder := t.TempDir()
	if out, err := exec.CommandContext(t.Context(), "tar", "-xzf", archive, "-C", folder).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	path := filepath.Join(folder, "mail.db")
	db := must(sql.Open("sqlite3", path))
	return oldOutbox{db, func() storage.Outbox {
		check(db.Close())
		store := must(sqlite.Open(t.Context(), path, sqlite.Options{}))
		t.Cleanup(func() { check(store.Close()) })
		return store
	}}
}

func oldFactsInFile(t *testing.T) oldOutbox {
	return oldOutboxInFile(t, recordedFolder+"0.14.0/facts.tar.gz")
}

func oldFactsOnServer(t *testing.T) oldOutbox {
	old := restoredFactsOnServer(t)
	must(old.db.Exec("DELETE FROM ack WHERE subscription = E'\\ttimeline'"))
	return old
}

// restoredFactsOnServer keeps the identity of the server that has made the dump, so the store sees a failover.
func restoredFactsOnServer(t *testing.T) oldOutbox {
	short.Skip(t)
	server, schema := pgtest.Shared(t), "s"+strings.ToLower(rand.Text())
	address := strings.TrimSuffix(server.Address(""), "&schema=")
	const load = `{ gzip -dc "$1"; echo "ALTER SCHEMA facts RENAME TO $2;"; } | psql -1 -qX -v ON_ERROR_STOP=1 -f - "$3"`
	dump := recordedFolder + "0.14.0/facts-postgres.sql.gz"
	if out, err := exec.CommandContext(t.Context(), "sh", "-c", load, "sh", dump, schema, address).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	db := must(sql.Open("pgx", address+"&search_path="+schema))
	return oldOutbox{db, func() storage.Outbox {
		check(db.Close())
		store := must(postgres.Open(server.Address(schema)))
		t.Cleanup(func() { check(store.Close()) })
		must(store.Prepare(t.Context()))
		return store
	}}
}

func withOldFacts(t *testing.T, test func(*testing.T, oldOutbox)) {
	t.Run("file", func(t *testing.T) { test(t, oldFactsInFile(t)) })
	t.Run("server", func(t *testing.T) { test(t, oldFactsOnServer(t)) })
}

// listedByRelease returns what the release has listed for each prompt, which is what it has stored.
func (o oldOutbox) listedByRelease() (lines []string) {
	rows := must(o.db.Query("SELECT id || '|' || status || '|' || reason || '|' || last_error || '|' || parked_error FROM outbox_entry ORDER BY seq"))
	defer rows.Close()
	for rows.Next() {
		var line string
		check(rows.Scan(&line))
		lines = append(lines, line)
	}
	check(rows.Err())
	return lines
}

// hasFactColumns reports whether a file is from 0.15.0 or later. Those releases list more than the stored sentences, so
// cmd/tundish compares their recorded output instead.
func (o oldOutbox) hasFactColumns() (has bool) {
	check(o.db.QueryRow("SELECT count(*) FROM pragma_table_info('outbox_entry') WHERE name = 'turn_wait_ms'").Scan(&has))
	return has
}

func listedToday(t *testing.T, store storage.Outbox) (lines []string) {
	for _, e := range must(must(outbox.New(outbox.Options{Store: store})).List(t.Context(), "", "")) {
		lines = append(lines, strings.Join([]string{e.ID, e.Status, e.Reason, e.LastError, e.ParkedError}, "|"))
	}
	return lines
}

// storedPrompts returns the prompts as the store has them, by their clients' ids.
func storedPrompts(t *testing.T, store storage.Outbox) map[string]outbox.Entry {
	prompts := map[string]outbox.Entry{}
	check(store.ViewOutbox(t.Context(), func(r storage.OutboxReader) error {
		for _, e := range must(r.Entries(storage.EntryQuery{})) {
			prompts[e.ClientMessageID] = e
		}
		return nil
	}))
	return prompts
}

// Rules: STO-6.7
func TestThePromptsOfEachRecordedFileAreListedAsBefore(t *testing.T) {
	short.Skip(t)
	for _, name := range []string{"schema-3", "schema-4", "waits", "facts"} {
		archives := must(filepath.Glob(recordedFolder + "*/" + name + ".tar.gz"))
		if len(archives) == 0 {
			t.Errorf("no release has recorded %s", name)
		}
		for _, archive := range archives {
			old := oldOutboxInFile(t, archive)
			if old.hasFactColumns() {
				check(old.db.Close())
				continue
			}
			want := old.listedByRelease()
			equal(t, archive, listedToday(t, old.migrate()), want)
		}
	}
}

// Rules: STO-6.7, OUT-16.12, OUT-19.5, OUT-23.7
func TestAMigrationGivesTheFactsOfPromptsTheirFields(t *testing.T) {
	type facts struct {
		waited                    time.Duration
		sameTextSent, hasReceiver bool
		reason, lastError         string
	}
	const (
		killed  = "sh ended with signal: killed"
		park    = "status = 'parked', parked_from = status, parked_error = last_error, reason = 'deploy'"
		entries = "UPDATE outbox_entry SET "
		ofMoved = " WHERE workspace = 'moved'"
	)
	for name, c := range map[string]struct {
		prompt, change string
		want           facts
	}{
		"a long wait":                {"long-wait", "", facts{waited: 2 * time.Hour}},
		"a short wait":               {"short-wait", "", facts{waited: 30 * time.Minute}},
		"a parked long wait":         {"long-wait", entries + park, facts{waited: 2 * time.Hour, reason: "deploy"}},
		"a long wait with no record": {"long-wait", "DELETE FROM outbox_dedupe WHERE digest = 'after attempt 0'", facts{waited: time.Hour}},
		"a record of an older wait":  {"short-wait", entries + "attempt_no = 10", facts{}},
		"a receiver":                 {"moved-1", "", facts{hasReceiver: true, lastError: killed}},
		"an older send's receiver":   {"moved-1", "UPDATE outbox_dedupe SET digest = '1' || digest WHERE accepted_ms = 0", facts{lastError: killed}},
		"an equal text":              {"twice-1", "", facts{sameTextSent: true, hasReceiver: true, lastError: killed}},
		"a parked equal text":        {"twice-1", entries + park, facts{sameTextSent: true, hasReceiver: true, reason: "deploy", lastError: killed}},
		"an equal text and no error": {
			"moved-1", entries + "last_error = '" + rules.SameTextNote + "'" + ofMoved, facts{sameTextSent: true, hasReceiver: true},
		},
		"an error that only quotes the note": {
			"moved-1", entries + "last_error = 'said: " + rules.SameTextNote + "'" + ofMoved, facts{hasReceiver: true, lastError: "said: " + rules.SameTextNote},
		},
		"a person's reason that reads like a wait": {
			"moved-1", entries + "status = 'parked', parked_from = status, reason = '" + rules.ReasonInTurn + "'" + ofMoved,
			facts{hasReceiver: true, reason: rules.ReasonInTurn, lastError: killed},
		},
	} {
		t.Run(name, func(t *testing.T) {
			withOldFacts(t, func(t *testing.T, old oldOutbox) {
				if c.change != "" {
					must(old.db.Exec(c.change))
				}
				listed := old.listedByRelease()
				store := old.migrate()
				equal(t, "the list", listedToday(t, store), listed)

				e := storedPrompts(t, store)[c.prompt]
				got := facts{sameTextSent: e.SameTextSent, hasReceiver: e.Receiver != "", reason: e.Reason, lastError: e.LastError}
				if !e.TurnWaitSince.IsZero() {
					got.waited = time.Unix(factsRecordedAt, 0).Sub(e.TurnWaitSince)
				}
				if got != c.want {
					t.Errorf("got %+v, want %+v", got, c.want)
				}
			})
		})
	}
}

// The verifier finds the text of twice-1, which twice-2 has left there. The receiver of moved-1 has changed.
// Rules: OUT-16.12, OUT-19.5
func TestAMigratedPromptInDoubtIsNeitherLostNorSentBlindly(t *testing.T) {
	withOldFacts(t, func(t *testing.T, old oldOutbox) {
		var sent []string
		deliver := outbox.Deliverer(func(_ context.Context, _, _ string, e outbox.Entry) error {
			sent = append(sent, e.ClientMessageID)
			return nil
		})
		store, clock := old.migrate(), &manualClock{start: time.Unix(factsRecordedAt, 0)}
		s := must(outbox.New(outbox.Options{Store: store, Clock: clock, Routes: []outbox.Route{
			{Workspace: "moved", Deliverer: deliver, Receiver: "exec:sh other-receiver.sh"},
			{Workspace: "*", Deliverer: deliver, Receiver: "exec:sh receiver.sh"},
		}}))
		s.SetVerifier(func(_ context.Context, workspace, _ string, _ outbox.Entry) outbox.Verdict {
			if workspace == "twice" {
				return outbox.VerdictDelivered
			}
			return outbox.VerdictAbsent
		})

		for range 3 {
			clock.elapsed.Add(int64(time.Hour))
			for _, workspace := range []string{"moved", "stayed", "twice"} {
				s.DeliverOnce(t.Context(), workspace, "ses_1", nil)
			}
		}

		prompts := storedPrompts(t, store)
		equal(t, "sent", sent, []string{"stayed-1"})
		for id, status := range map[string]string{"moved-1": outbox.StatusVerifying, "twice-1": outbox.StatusError} {
			if e := prompts[id]; e.Status != status || !e.Unknown || e.Text != "continue" {
				t.Errorf("want %s to be in doubt with the status %s, got %+v", id, status, e)
			}
		}
	})
}

// Rules: STO-6.7, OUT-1.6
func TestAMigrationKeepsClientsIDsAndTheOrderOfAcceptance(t *testing.T) {
	withOldFacts(t, func(t *testing.T, old oldOutbox) {
		must(old.db.Exec("UPDATE outbox_delivered SET delivered_ms = delivered_ms + 5000"))
		must(old.db.Exec("UPDATE outbox_dedupe SET final = 'dismissed' WHERE client_message_id = 'stayed-1'"))
		must(old.db.Exec("DELETE FROM outbox_entry WHERE workspace = 'stayed'"))
		store, recordedAt := old.migrate(), time.Unix(factsRecordedAt, 0)

		var forgotten []int
		for _, after := range []time.Duration{0, 5 * time.Second, 6 * time.Second} {
			forgotten = append(forgotten, must(store.Forget(t.Context(), recordedAt.Add(after), 99)))
		}
		// The dismissed prompt has left one record at its acceptance, and the delivered one two at its delivery.
		equal(t, "records forgotten at each time", forgotten, []int{0, 1, 2})

		must(must(outbox.New(outbox.Options{Store: store})).Accept(t.Context(), "w", "s", "", "new", "text", nil))
		const seqOfDelivered = 6
		if seq := storedPrompts(t, store)["new"].Seq; seq <= seqOfDelivered {
			t.Errorf("a new prompt has got the number %d again", seq)
		}
	})
}

// A failover gives the waiting prompts the server's time, which is unrelated to the recorded one.
// Rules: OUT-23.7
func TestAFailoverMakesAMigratedWaitNeitherLongerNorShorter(t *testing.T) {
	store := restoredFactsOnServer(t).migrate()
	check(store.Release(t.Context(), "w")) // any write notices the failover

	prompts := storedPrompts(t, store)
	for id, length := range map[string]time.Duration{"long-wait": 2 * time.Hour, "short-wait": 30 * time.Minute} {
		if e := prompts[id]; e.Reason != rules.ReasonFailover || e.NextAttemptAt.Sub(e.TurnWaitSince) != length {
			t.Errorf("want %s to be parked after a wait of %v, got %+v", id, length, e)
		}
	}
}

// Rules: OUT-12.1
func TestADamagedPromptDoesNotStopAMigration(t *testing.T) {
	withOldFacts(t, func(t *testing.T, old oldOutbox) {
		must(old.db.Exec("UPDATE outbox_entry SET status = 'broken' WHERE client_message_id = 'long-wait'"))
		must(old.db.Exec("UPDATE outbox_entry SET attempt_no = -9223372036854775807 WHERE client_message_id = 'moved-1'"))
		must(old.db.Exec("UPDATE outbox_dedupe SET digest = '', accepted_ms = -9223372036854775807 WHERE workspace = 'stayed' OR session = 'ses_2'"))

		var states []string
		for id, e := range storedPrompts(t, old.migrate()) {
			states = append(states, fmt.Sprint(id, " ", e.Status, " ", e.SameTextSent))
		}
		slices.Sort(states)
		equal(t, "prompts", states, []string{
			"long-wait unreadable false", "moved-1 unreadable false", "short-wait pending false", "stayed-1 verifying false", "twice-1 verifying true",
		})
	})
}
