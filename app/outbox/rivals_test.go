package outbox

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// Rules: OUT-3.3
func TestOnlyALostRaceSpreadsAWorkerOutAndTheOldestStaysFirst(t *testing.T) {
	bubble(t, func(r *rig) {
		s, rival := r.service(Options{}), r.service(Options{Store: r.other()})
		var due []outbox.Lane
		for n := range 50 {
			due = append(due, outbox.Lane{Workspace: "w", Session: fmt.Sprint(n)})
		}
		check := func(when string, wantInOrder bool) {
			got := slices.Clone(due)
			(&worker{s: s}).spreadOut(got)
			if slices.Equal(got, due) != wantInOrder || got[0] != due[0] {
				r.Errorf("%s, the order is %v", when, got)
			}
		}
		for session, holder := range map[string]*Service{"own": s, "taken": rival} {
			r.accept(holder, session, "text")
			r.crash(holder, session)
		}
		r.once(s, "own")
		check("after meeting its own lease", true)
		r.once(s, "taken")
		check("after a lost race", false)
		wait(rivalMemory)
		check("later", true)
	})
}

// Rules: OUT-3.3
func TestStreamOfNewPromptsStarvesNoWaitingLane(t *testing.T) {
	bubble(t, func(r *rig) {
		s := r.service(Options{Drain: -1, Config: Config{Workers: 1}})
		r.peer.hang(310 * time.Millisecond)
		var last string
		for n := range 5 {
			last = r.accept(s, fmt.Sprint("old", n), "text")
		}
		defer r.run(s)()
		for n := range 200 {
			wait(50 * time.Millisecond)
			r.accept(s, fmt.Sprint("new", n), "text")
		}
		if r.peer.times(last) != 1 {
			r.Errorf("after %d sends, an old lane still waits", len(r.peer.all()))
		}
	})
}
