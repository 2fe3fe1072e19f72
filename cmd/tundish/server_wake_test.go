//go:build unix

package main_test

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/internal/test/short"
)

// Only a hint deletes a waiter's row. The trigger records that, since a poll would give the same output.
// Rules: PG-11.2, PG-11.4
func TestShortLivedCommandsWakeWaitingOnes(t *testing.T) {
	short.Skip(t)
	server := pgtest.Start(t, pgtest.Settings{})
	b, db := builds[0], "--db=postgres:///?schema=wake"
	b.env = clientEnv(t, server.Address(""))
	run(t, b, t.TempDir(), "", "subscribe", "all", "--as", "a", "--queue", "q", db)
	server.Query(t, `DO $$ BEGIN
CREATE TABLE public.woken (topic text);
CREATE FUNCTION public.record() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO public.woken VALUES (OLD.topic); RETURN NULL; END';
CREATE TRIGGER record AFTER DELETE ON wake.tundish_waiter FOR EACH ROW EXECUTE FUNCTION public.record();
END $$`)

	follow := startStay(t, command(t, b, t.TempDir(), "follow", "all", "--as", "a", db))
	worker := startStay(t, command(t, b, t.TempDir(), "outbox", "run", "--deliver", "inbox:q", db))
	defer func() {
		for _, s := range []*stay{follow, worker} {
			_ = s.cmd.Process.Kill()
			_ = s.cmd.Wait()
		}
	}()

	for _, test := range []struct {
		topic string
		args  []string
	}{
		{" any", []string{"publish", "q", "1"}},
		{" any", []string{"send", "bob", "hello", "--as", "a"}},
		{" outbox", []string{"outbox", "accept", "web", "ses", "a prompt"}},
	} {
		const waiting = "SELECT count(*) FROM wake.tundish_waiter"
		for end := time.Now().Add(time.Minute); server.Query(t, waiting) != "2"; <-time.After(10 * time.Millisecond) {
			if time.Now().After(end) {
				t.Fatalf("%s of the two commands wait for a hint", server.Query(t, waiting))
			}
		}
		server.Query(t, "DELETE FROM woken")
		run(t, b, t.TempDir(), "", append(test.args, db)...)
		if server.Query(t, "SELECT count(*) FROM woken WHERE topic = $1", test.topic) != "1" {
			t.Errorf("%v has not woken the waiter for %q", test.args, test.topic)
		}
	}
	follow.await(follow.stdout, "a prompt")
}
