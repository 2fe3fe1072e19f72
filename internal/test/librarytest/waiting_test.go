package librarytest

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	mathrand "math/rand/v2"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/test/short"
)

func subscribeWorker(t *testing.T, box *tundish.Inbox, name, filter string) {
	rules := inbox.DefaultRules("q")
	rules.Share, rules.Consume, rules.Filter = inbox.One, inbox.OnAck, filter
	must(box.Subscribe(t.Context(), app.Subscribe{Name: name, Subscriber: name, Rules: &rules}))
}

// inTransaction returns a function that publishes in a transaction of the inbox's server, or nil for a file.
func inTransaction(t *testing.T, box *tundish.Inbox, database string) func(tundish.Message) {
	if !address.Is(database) {
		return nil
	}
	_, server := address.Schema(database)
	conn := must(pgx.Connect(t.Context(), server))
	t.Cleanup(func() { check(conn.Close(context.Background())) })
	return func(m tundish.Message) {
		check(pgx.BeginFunc(t.Context(), conn, func(tx pgx.Tx) error {
			_, err := box.PublishTx(t.Context(), tx, m)
			return err
		}))
	}
}

// Rules: LIB-11.2
func TestJobByKeyReturnsWhatWasPublishedLast(t *testing.T) {
	onBoth(t, func(t *testing.T, database string) {
		box, random := open(t, database), mathrand.New(mathrand.NewPCG(11, 2))
		ways := []func(tundish.Message){
			func(m tundish.Message) { must(box.Publish(t.Context(), m)) },
			func(m tundish.Message) {
				earlier := m
				earlier.Payload, earlier.Release = []byte("-1"), tundish.After(time.Hour)
				must(box.PublishAll(t.Context(), "q", []app.Draft{must(box.Prepare(t.Context(), earlier)), must(box.Prepare(t.Context(), m))}))
			},
		}
		if way := inTransaction(t, box, database); way != nil {
			ways = append(ways, way)
		}
		releases := []inbox.When{{}, {}, {At: 1}, tundish.After(time.Hour), tundish.After(2 * time.Hour), tundish.At(time.Now().Add(time.Hour))}

		newest := map[string]string{}
		for i := range 150 {
			key := fmt.Sprint(random.IntN(3))
			m := tundish.Message{Queue: "q", Key: &key, Payload: fmt.Append(nil, i), Release: releases[random.IntN(len(releases))]}
			ways[random.IntN(len(ways))](m)
			newest[key] = string(m.Payload)
			for key, want := range newest {
				if got := string(must(box.JobByKey(t.Context(), "q", key)).Payload); got != want {
					t.Fatalf("after message %d, the key %s has the message %s instead of %s", i, key, got, want)
				}
			}
			must(box.Publish(t.Context(), message("q", "0"))) // this releases what is due
		}
	})
}

// Rules: VIEW-9.7
func TestDueMessagesCountAsUnreadWhileNoWorkerRuns(t *testing.T) {
	onBoth(t, func(t *testing.T, database string) {
		box := open(t, database)
		subscribeWorker(t, box, "all", "")
		subscribeWorker(t, box, "second", ".payload == 2")
		subscribeWorker(t, box, "third", ".payload == 3")
		var drafts []app.Draft
		for i, fromNow := range []time.Duration{-3 * time.Hour, -2 * time.Hour, time.Hour} {
			m := tundish.Message{Queue: "q", Payload: fmt.Append(nil, i+1), Release: tundish.At(time.Now().Add(fromNow - time.Minute))}
			drafts = append(drafts, must(box.Prepare(t.Context(), m)))
		}
		must(box.PublishAll(t.Context(), "q", drafts))
		before := must(box.Version(t.Context()))

		figures := func(all app.Overview) (lines []string) {
			for _, agent := range all.Agents {
				lines = append(lines, fmt.Sprintf("%s has %d for %d h", agent.Name, agent.Unread, agent.Age/3600))
			}
			return lines
		}
		equal(t, "without filters", figures(must(box.Overview(t.Context()))), []string{"all has 2 for 3 h", "second has 2 for 3 h", "third has 2 for 3 h"})
		equal(t, "with filters", figures(must(box.FilteredOverview(t.Context()))), []string{"all has 2 for 3 h", "second has 1 for 2 h", "third has 0 for 0 h"})
		equal(t, "status", must(box.Status(t.Context()))[0].Unread, 2)
		equal(t, "the readings have written nothing", must(box.Version(t.Context())) == before, true)
	})
}

// Rules: VIEW-9.7, RET-8.1
func TestMessageOfATransactionCountsAsUnreadAndKeepsItsPublishersLimits(t *testing.T) {
	short.Skip(t)
	database := pgtest.Shared(t).Address(rand.Text())
	openWith := func(limits tundish.RetentionLimits) *tundish.Inbox {
		box := must(tundish.Open(t.Context(), tundish.Options{Database: database, NoConfig: true, Retention: &tundish.Retention{"q": limits}}))
		t.Cleanup(func() { check(box.Close()) })
		return box
	}
	web, worker := openWith(tundish.RetentionLimits{}), openWith(tundish.RetentionLimits{MaxItems: 1})
	must(worker.Subscribe(t.Context(), app.Subscribe{Name: "s", Subscriber: "ann", Rules: new(inbox.DefaultRules("q"))}))
	publish := inTransaction(t, web, database)

	for _, payload := range []string{"1", "2", "3"} {
		publish(message("q", payload))
		equal(t, "unread", must(web.Overview(t.Context())).Agents[0].Unread, 1)
		must(worker.Pull(t.Context(), app.Pull{Subscription: "s", Subscriber: "ann"}, io.Discard))
	}

	equal(t, "kept", payloads(t, web, app.List{Queue: "q"}), []string{"1", "2", "3"})
}
