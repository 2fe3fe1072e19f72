package librarytest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
)

// fleetEvent is a line of bench/replica.
type fleetEvent struct {
	name                           string
	job, ended, id, attempt, begun int64
}

func (f *fleet) read(subscription int) (events []fleetEvent) {
	for line := range strings.Lines(string(must(os.ReadFile(f.events[subscription].Name())))) {
		var e fleetEvent
		if n, _ := fmt.Sscan(line, &e.name, &e.job, &e.ended, &e.id, &e.attempt, &e.begun); n >= 4 && strings.HasSuffix(line, "\n") {
			events = append(events, e)
		}
	}
	return events
}

func named(name string, events []fleetEvent) []fleetEvent {
	return slices.DeleteFunc(events, func(e fleetEvent) bool { return e.name != name })
}

func (f *fleet) published() []fleetEvent { return named("published", append(f.read(0), f.read(1)...)) }

// unhandled counts the published jobs that a subscription still owes. The filter rejects every seventh.
func (f *fleet) unhandled() (jobs int) {
	published := f.published()
	for subscription := range f.events {
		handled := map[int64]bool{}
		for _, e := range named("handled", f.read(subscription)) {
			handled[e.job] = true
		}
		for _, e := range published {
			if rejected := subscription == 1 && e.job%7 == 0; handled[e.job] == rejected {
				jobs++
			}
		}
	}
	return jobs
}

// checkAttempts fails if a job has two ids, an attempt ran twice, or one began while another had its lease.
func checkAttempts(t *testing.T, events []fleetEvent) (retries int) {
	events = slices.DeleteFunc(events, func(e fleetEvent) bool { return e.attempt == 0 })
	slices.SortFunc(events, func(a, b fleetEvent) int { return cmp.Or(cmp.Compare(a.job, b.job), cmp.Compare(a.attempt, b.attempt)) })
	for i := 1; i < len(events); i++ {
		before, e := events[i-1], events[i]
		if before.job != e.job {
			continue
		}
		retries++
		if overlaps := before.name != "cancelled" && e.begun < before.ended; overlaps || e.attempt == before.attempt || e.id != before.id {
			t.Errorf("two workers had one job: %+v and %+v", before, e)
		}
	}
	return retries
}

// checkStored fails unless each confirmed job is stored once, with the id that its publisher was told, and no
// refused job is stored. A message that is enqueued, delayed or part of a transaction gets no id at first.
func (f *fleet) checkStored(t *testing.T, server *pgtest.Server) (refused int) {
	events := append(f.read(0), f.read(1)...)
	var ids map[int64][]int64 // by job
	check(json.Unmarshal([]byte(server.Query(t, `
SELECT json_object_agg(job, ids)::text FROM (
  SELECT convert_from(payload, 'UTF8')::json ->> 'number', json_agg(id)
  FROM (SELECT id, key, payload FROM fleet.item UNION ALL SELECT 0, key, payload FROM fleet.scheduled) AS message
  WHERE key IS NULL GROUP BY 1) AS stored (job, ids)`)), &ids))
	for _, e := range events {
		stored := ids[e.job]
		if e.name == "refused" {
			refused++
			if len(stored) > 0 {
				t.Errorf("the refused job %d is stored as %d", e.job, stored)
			}
		} else if len(stored) != 1 || e.id != 0 && e.id != stored[0] {
			t.Errorf("the job of %+v is stored as %d", e, stored)
		}
	}
	return refused
}
