package outbox

import (
	"bytes"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// Rules: OUT-3.11
func TestWorkerWarnsOnceOfAWorkspaceThatNobodyServes(t *testing.T) {
	bubble(t, func(r *rig) {
		var log bytes.Buffer
		only := func(workspace string) []Route {
			return []Route{{Workspace: workspace, Deliverer: Deliverer(r.peer.deliver)}}
		}
		s := r.service(Options{Routes: only("mine"), Log: warningsTo(&log)})
		for _, workspace := range []string{"mine", "theirs", "parked", "typo"} {
			r.acceptIn(s, workspace, "a", "one")
			r.acceptIn(s, workspace, "b", "two")
		}
		_, err := s.ParkWorkspace(r.Context(), "parked", "")
		r.must(err)
		wait(time.Hour)

		stop := r.runBy(s, nil)
		wait(2 * time.Second)
		stopOther := r.runBy(r.service(Options{Routes: only("theirs")}), nil)
		wait(time.Minute)
		r.acceptIn(s, "typo", "c", "three")
		r.acceptIn(s, "later", "a", "one")
		wait(time.Minute)
		stop()
		stopOther()
		if text := log.String(); strings.Count(text, "\n") != 2 || !strings.Contains(text, "workspace=typo") || !strings.Contains(text, "workspace=later") {
			r.Errorf("it logged %s", text)
		}
	})
}

// Rules: OUT-3.11
func TestSingleRoundWarnsOnlyOfPromptsThatHaveWaited(t *testing.T) {
	bubble(t, func(r *rig) {
		var log bytes.Buffer
		s := r.service(Options{Routes: []Route{{Workspace: "mine", Deliverer: Deliverer(r.peer.deliver)}}, Log: warningsTo(&log)})
		r.acceptIn(s, "old", "a", "one")
		wait(minUnroutedWait)
		r.acceptIn(s, "new", "a", "one")
		_, err := s.RunOnce(r.Context(), nil)
		r.must(err)
		if text := log.String(); strings.Count(text, "\n") != 1 || !strings.Contains(text, "workspace=old") {
			r.Errorf("it logged %s", text)
		}
	})
}

// Rules: OUT-3.11
func TestWorkerWarnsOfAnotherWorkersBacklogOnlyOnceThatHasStopped(t *testing.T) {
	for name, delay := range map[string]func(*peer){
		"its slots are full":            func(p *peer) { p.hang(20 * time.Second) },
		"a retry holds up strict lanes": func(p *peer) { p.refuse(outbox.Transient(errCut)) },
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(r *rig) {
				var log lockedLog
				deliver := Deliverer(r.peer.deliver)
				s := r.service(Options{Routes: []Route{{Workspace: "mine", Deliverer: deliver}}, Log: warningsTo(&log)})
				other := r.service(Options{Routes: []Route{{Workspace: "theirs", Deliverer: deliver, Order: OrderStrict}}, Config: Config{Workers: 1}})
				delay(r.peer)
				for n := range 40 {
					r.acceptIn(s, "theirs", strconv.Itoa(n%10), "text")
				}

				stop, stopOther := r.runBy(s, nil), r.runBy(other, nil)
				wait(time.Minute)
				log.Lock()
				whileServed := log.String()
				log.Unlock()
				stopOther()
				wait(5 * time.Minute)
				stop()
				if whileServed != "" || strings.Count(log.String(), "workspace=theirs") != 1 {
					r.Errorf("it logged %q beside the other worker, and %q in all", whileServed, log.String())
				}
			})
		})
	}
}

// lockedLog is a log that a test can lock and read while its worker runs.
type lockedLog struct {
	sync.Mutex
	bytes.Buffer
}

func (l *lockedLog) Write(line []byte) (int, error) {
	l.Lock()
	defer l.Unlock()
	return l.Buffer.Write(line)
}
