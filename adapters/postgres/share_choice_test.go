package postgres_test

import (
	"context"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/short"
)

// leavesRequest publishes a few times, and reports whether the client then leaves a request when it has to wait.
func (q lockQueue) leavesRequest(c client) bool {
	for range 40 {
		c.publish(q.t)
	}
	q.lock()
	call := q.join(q.t.Context(), c, q.value("SELECT gen_random_uuid()"), "")
	hasLeft := q.value("SELECT count(*) FROM tundish_request") == "1"
	q.unlock()
	q.expectStored(call)
	return hasLeft
}

// Rules: PG-6.22
func TestSharingFollowsTheSpeedOfCommits(t *testing.T) {
	short.Skip(t)
	for _, p := range []place{direct(t).(place), pooled(t).(place)} {
		q := newLockQueue(t, p)
		c := q.replica(p.address)
		commitsAlone := func() bool { return !q.leavesRequest(c) }
		eventually(t, "a client with quick commits stops sharing", commitsAlone)

		q.lock()
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		late := startPublish(ctx, c, "late", "")
		<-late.done
		cancel()
		q.unlock()
		c.publish(t)
		q.expectRefused(late)

		q.exec(`CREATE FUNCTION dawdle() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM pg_sleep(0.003); RETURN NULL; END $$;
CREATE CONSTRAINT TRIGGER slow_commit AFTER INSERT ON token INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION dawdle()`)
		if commitsAlone() {
			t.Error("a client with slow commits does not share them")
		}
		q.exec("DROP TRIGGER slow_commit ON token")
		eventually(t, "it stops sharing again", commitsAlone)
	}
}

// A commit that is not timed follows the procedure's answer, which therefore proves nothing by itself.
// The test uses no pooler, through which a busy machine may never make a round trip in under 2 ms.
// Rules: PG-3.1, PG-6.22
func TestFailureOfAnUntimedCommitIsNoticed(t *testing.T) {
	short.Skip(t)
	q := newLockQueue(t, direct(t).(place))
	c := q.replica(q.address)
	q.exec(`CREATE SEQUENCE failures;
CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS $$ DECLARE stack text; BEGIN
  GET DIAGNOSTICS stack = PG_CONTEXT;
  IF current_query() LIKE 'COMMIT%' OR stack LIKE '%group_commit%' THEN RETURN NULL; END IF;
  RAISE 'failure %', nextval('failures');
END $$;
CREATE CONSTRAINT TRIGGER fail AFTER INSERT ON item INITIALLY DEFERRED FOR EACH ROW WHEN (NEW.payload LIKE '"probe%') EXECUTE FUNCTION fail()`)
	eventually(t, "a commit after the procedure has failed", func() bool {
		for range 10 { // a busy connection has the quickest round trips
			c.publish(t)
		}
		q.expectStored(startPublish(t.Context(), c, q.value("SELECT 'probe ' || gen_random_uuid()"), ""))
		return q.value("SELECT is_called::text FROM failures") == "true"
	})
}
