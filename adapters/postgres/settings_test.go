package postgres_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
)

// awkwardMessages have the characters and words that mean something in the text of an array or a record.
func awkwardMessages() (messages []app.Message) {
	for _, text := range []string{"NULL", "null", " ", " a ", `"`, `""`, `\`, `\\"`, `\x41`, `\101`, "'", "a,b", "{}", `{"a",NULL}`, "()", `(,")`, "ü 日本 🙂", "\u00a0à"} {
		messages = append(messages, app.Message{Queue: "q", Key: &text, Payload: []byte(`"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(text) + `"`)})
	}
	return append(messages, app.Message{Queue: "q", Payload: []byte("null")})
}

func describe(key string, payload []byte) string {
	return fmt.Sprintf("the key %q and the payload %s", key, payload)
}

// passAwkwardMessages publishes them, and lets a worker fail once at each. They are so many that a direct
// connection prepares its statements halfway, and so gets answers first as text and then in binary.
func passAwkwardMessages(t *testing.T, address string) {
	in := newClient(t, address)
	sent := map[int64]string{}
	for range 2 {
		for _, m := range awkwardMessages() {
			done, err := in.Publish(t.Context(), m)
			if err != nil {
				t.Fatal(err)
			}
			sent[done.ID] = describe(*cmp.Or(m.Key, new("")), m.Payload)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	consumer := app.Consumer{Subscription: "s", Queue: "q", Backoff: func(int) time.Duration { return 0 }, Log: slog.New(slog.DiscardHandler)}
	err := in.Consume(ctx, consumer, func(_ context.Context, d app.Delivery) error {
		if got := describe(d.Key, d.Payload); got != sent[d.ID] {
			t.Errorf("item %d has %s, want %s", d.ID, got, sent[d.ID])
		}
		if d.Attempt == 1 {
			return errors.New(sent[d.ID])
		}
		if delete(sent, d.ID); len(sent) == 0 {
			cancel()
		}
		return nil
	})
	if err != nil || len(sent) > 0 {
		t.Errorf("%d items are left: %v", len(sent), err)
	}
}

// publishMixedBatches publishes messages with and without a key, a dedupe id and an expiry together. A
// scheduled one makes the last batch take a usual transaction.
func publishMixedBatches(t *testing.T, address string) {
	in, later := newClient(t, address), inbox.When{In: 3600}
	for round := range 4 {
		messages := []app.Message{{}, {Key: new("k"), Dedupe: fmt.Sprint(round), Expires: later}, {}}
		if round == 3 {
			messages = append(messages, app.Message{Release: later})
		}
		drafts := make([]app.Draft, len(messages))
		for i, m := range messages {
			m.Queue, m.Payload = "mixed", []byte("1")
			var err error
			if drafts[i], err = in.Prepare(t.Context(), m); err != nil {
				t.Fatal(err)
			}
		}
		done, err := in.PublishAll(t.Context(), "mixed", drafts)
		if err != nil {
			t.Fatal(err)
		}
		for i, m := range messages[:3] {
			item, err := in.Item(t.Context(), done[i].ID)
			if err != nil || (item.Key == nil) != (m.Key == nil) || (item.ExpiresAt == 0) != (m.Key == nil) {
				t.Errorf("message %d of batch %d became %+v: %v", i, round, item, err)
			}
		}
	}
}

// Rules: PG-6.6, PG-6.10, PG-9.1, PG-9.7
func TestKeysAndPayloadsStayWholeWithOtherDefaultsOfTheServer(t *testing.T) {
	short.Skip(t)
	server, schema := pgtest.Shared(t), url.PathEscape(`My-Team.x "a" 'b' %s $1 \ ü,$$`)
	for name, settings := range map[string][]string{
		"usual": nil,
		"other": {
			"bytea_output = escape", "standard_conforming_strings = off", "default_transaction_isolation = serializable", "search_path = ''",
			"statement_timeout = '1min'", "DateStyle = 'German, DMY'", "TimeZone = 'Asia/Kathmandu'", "extra_float_digits = -5", "array_nulls = off",
		},
	} {
		database := fmt.Sprintf("d%x", rand.Uint64())
		server.Query(t, "CREATE DATABASE "+database)
		for _, setting := range settings {
			server.Query(t, "ALTER DATABASE "+database+" SET "+setting)
		}
		for way, address := range map[string]string{"directly": server.Address(schema), "through pgbouncer": server.Pooled(schema + "2")} {
			t.Run(name+" "+way, func(t *testing.T) {
				address := strings.Replace(address, "/postgres?", "/"+database+"?", 1)
				passAwkwardMessages(t, address)
				publishMixedBatches(t, address)
			})
		}
	}
}
