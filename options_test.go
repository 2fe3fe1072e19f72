package tundish_test

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/tundishtest"
)

// configureUser returns a new home folder, and the path of the configuration in it.
func configureUser(t *testing.T, settings string) (home, path string) {
	home = t.TempDir()
	path = filepath.Join(home, ".config", "tundish", "config.yml")
	check(os.MkdirAll(filepath.Dir(path), 0o700))
	check(os.WriteFile(path, []byte("format: 1\n"+settings), 0o600))
	return home, path
}

func publishAll(box *tundish.Inbox, queue string, payloads ...string) (kept string) {
	for _, payload := range payloads {
		must(box.Publish(context.Background(), tundish.Message{Queue: queue, Payload: []byte(payload)}))
	}
	var all []string
	check(box.List(context.Background(), app.List{Queue: queue, Limit: -1}, func(v app.ItemView) error {
		all = append(all, string(v.Payload))
		return nil
	}))
	return strings.Join(all, " ")
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func equal[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

// Rules: LIB-9.1
func TestPrivateInboxHasNeitherTheUsersLimitsNorRoutes(t *testing.T) {
	home, _ := configureUser(t, "queues: {q: {max_items: 1}}\noutbox: {routes: [{deliver: 'no receiver'}]}\n")
	users := must(tundish.OpenWithHome(t.Context(), tundish.Options{UserInbox: true}, home))
	defer users.Close()
	equal(t, "the user's queue", publishAll(users, "q", "1", "2"), "2")
	_, err := users.Outbox(outbox.Options{})
	equal(t, "the user's broken route", domain.CodeOf(err), domain.Invalid)

	private := must(tundish.OpenWithHome(t.Context(), tundish.Options{Database: "~/service.db", NoConfig: true}, home))
	defer private.Close()
	equal(t, "the private queue", publishAll(private, "q", "3", "4"), "3 4")
	must(private.Outbox(outbox.Options{}))
}

// Rules: LIB-9.1, LIB-9.2
func TestOpenRefusesBadOptions(t *testing.T) {
	home, config := configureUser(t, "")
	for cause, o := range map[string]tundish.Options{
		"Database is empty": {NoConfig: true},
		"but Config is":     {NoConfig: true, Config: config},
		"name is empty":     {UserInbox: true, Retention: &tundish.Retention{"": {}}},
		"MaxItems:-1":       {UserInbox: true, Retention: &tundish.Retention{"q": {MaxItems: -1}}},
		"MaxAge:-1s":        {UserInbox: true, Retention: &tundish.Retention{"q": {MaxAge: -time.Second}}},
		"MaxAge of 60ns":    {UserInbox: true, Retention: &tundish.Retention{"q": {MaxAge: 60}}},
	} {
		if _, err := tundish.OpenWithHome(t.Context(), o, home); !errors.Is(err, domain.ErrInvalid) || !strings.Contains(err.Error(), cause) {
			t.Errorf("%s: got %v", cause, err)
		}
	}
}

// Rules: LIB-5.4
func TestEmptyDatabaseNeedsUserInboxOrAConfiguration(t *testing.T) {
	home, config := configureUser(t, "database: own.db\n")
	_, err := tundish.OpenWithHome(t.Context(), tundish.Options{}, home)
	if !errors.Is(err, domain.ErrInvalid) || !strings.Contains(err.Error(), "Options.UserInbox") {
		t.Errorf("the zero value: got %v", err)
	}
	_, err = tundish.OpenWithHome(t.Context(), tundish.Options{UserInbox: true, NoConfig: true}, home)
	equal(t, "UserInbox without the configuration that names it", domain.CodeOf(err), domain.Invalid)

	publish := func(o tundish.Options, payload string) (kept string) {
		box := must(tundish.OpenWithHome(t.Context(), o, home))
		defer box.Close()
		return publishAll(box, "q", payload)
	}
	equal(t, "the user's inbox", publish(tundish.Options{UserInbox: true}, "1"), "1")
	equal(t, "the inbox of a named configuration", publish(tundish.Options{Config: config}, "2"), "1 2")
	equal(t, "a Database beside UserInbox", publish(tundish.Options{UserInbox: true, Database: "~/other.db"}, "3"), "3")
}

// Rules: CFG-3.4, CFG-3.7
func TestOpenRefusesAMisspelledDatabaseUnlessItExists(t *testing.T) {
	home := t.TempDir()
	t.Chdir(t.TempDir())
	for database, cause := range map[string]string{
		`"/data/jobs.db"`:                    "begins and ends with a quotation mark",
		"~/jobs.db\n":                        "ends with white space",
		"$HOME/jobs.db":                      "$HOME is not expanded",
		"'postgres://app:s3cret@/shop'":      "begins and ends with a quotation mark",
		"postgres:///shop?password=s3cret\t": "ends with white space",
	} {
		_, err := tundish.OpenWithHome(t.Context(), tundish.Options{Database: database}, home)
		if !errors.Is(err, domain.ErrInvalid) || !strings.Contains(err.Error(), cause) || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%q: got %v", database, err)
		}
	}
	equal(t, "stray files", len(must(os.ReadDir(".")))+len(must(os.ReadDir(home))), 0)

	check(os.WriteFile(filepath.Join(home, "$odd'"), nil, 0o600))
	for _, database := range []string{"~/$odd'", "my jobs/ann's.db"} {
		box := must(tundish.OpenWithHome(t.Context(), tundish.Options{Database: database}, home))
		equal(t, database, publishAll(box, "q", "1"), "1")
		check(box.Close())
	}
}

// Rules: LIB-9.2
func TestLimitsInCodeComeBeforeThoseOfTheFile(t *testing.T) {
	_, config := configureUser(t, "queues: {both: {max_items: 1}, file: {max_items: 1}}")
	o := tundish.Options{Config: config, Database: filepath.Join(t.TempDir(), "t.db")}
	synctest.Test(t, func(t *testing.T) {
		command := tundishtest.Open(t, o)
		o.Retention = &tundish.Retention{"both": {MaxItems: 2}, "aged": {MaxAge: time.Hour}}
		service := tundishtest.Open(t, o)
		equal(t, "listed in both", publishAll(service, "both", "1", "2", "3"), "2 3")
		equal(t, "listed in the file", publishAll(service, "file", "1", "2"), "2")
		for _, payload := range []string{"1", "2", "3"} {
			time.Sleep(40 * time.Minute)
			publishAll(service, "aged", payload)
		}
		equal(t, "limited by age", publishAll(command, "aged", "4"), "2 3 4")
		equal(t, "limits remembered after the command's publish", len(must(app.InternalOf(command.Inbox).HeldLimits(t.Context()))), 1)
	})
}

// Rules: LIB-9.2
func TestLogGetsTheWarningsOfRetentionAndOfWorkers(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var log bytes.Buffer
	box := tundishtest.Open(t, tundish.Options{Log: slog.New(slog.NewTextHandler(&log, nil))})
	must(box.PublishAll(ctx, "orders", slices.Repeat([]app.Draft{must(box.Prepare(ctx, tundish.Message{Queue: "orders", Payload: []byte("1")}))}, 10_001)))
	check(box.Consume(ctx, tundish.Consumer{Subscription: "s", Queue: "orders"}, func(context.Context, tundish.Delivery) error {
		stop()
		return errors.New("out of stock")
	}))
	for _, warning := range []string{"has no subscription", "out of stock"} {
		equal(t, warning, strings.Contains(log.String(), warning), true)
	}
}

func TestWorkerNeedsOnlyATemporaryFolder(t *testing.T) {
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	box, err := tundish.Open(ctx, tundish.Options{Database: filepath.Join(t.TempDir(), "inbox.db"), NoConfig: true})
	check(err)
	defer box.Close()
	_, err = box.Publish(ctx, tundish.Message{Queue: "orders", Payload: []byte("7")})
	check(err)

	var got string
	check(box.Consume(ctx, tundish.Consumer{Subscription: "shipping", Queue: "orders"}, func(_ context.Context, d tundish.Delivery) error {
		got = string(d.Payload)
		stop()
		return nil
	}))
	if got != "7" {
		t.Errorf("the handler got %q", got)
	}
}

// Rules: CFG-1.6
func TestOpenLogsAnIgnoredVariableUnlessTheDatabaseIsNamed(t *testing.T) {
	t.Setenv("TUNDISH_DB", "scratch.db")
	for database, want := range map[string]int{"": 1, "~/named.db": 0} {
		var log bytes.Buffer
		options := tundish.Options{Database: database, UserInbox: true, Log: slog.New(slog.NewTextHandler(&log, nil))}
		check(must(tundish.OpenWithHome(t.Context(), options, t.TempDir())).Close())
		equal(t, log.String(), strings.Count(log.String(), "TUNDISH_DB"), want)
	}
}
