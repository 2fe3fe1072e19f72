//go:build linux

package hosttest_test

import (
	"cmp"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

const (
	wakeUps = 20                     // of an idle session
	apart   = 4 * time.Second        // before each mail: nothing wakes a session twice within 3 s
	soon    = 500 * time.Millisecond // from a publish to the request, in the median
)

// sleepers are the hosts whose idle sessions mail can wake.
func sleepers() []agent { return []agent{claude{}, codex{}, opencode{}, opencode2{}, copilot{}, pi{}} }

// TestMailWakesAnIdleSession has a session of a role in which nobody types. Mail wakes it that is
// there at the start, and later mail. Each mail takes a request, and its ack another one.
// Rules: WAKE-1.1, WAKE-4.2
func TestMailWakesAnIdleSession(t *testing.T) {
	var p plan
	for i := range wakeUps + 1 {
		p.letters = append(p.letters, letter{fmt.Sprintf("MAIL-%02d", i), 1 + 2*i})
	}
	p.before = []string{p.letters[0].text}
	var alone sync.Mutex // hosts that wake at the same moment would slow each other down
	wake := func(r *run, l letter) time.Duration {
		alone.Lock()
		defer alone.Unlock()
		published := time.Now()
		r.deliver(l.text)
		r.until("the model knows that it has acked "+l.text, func() bool { return !r.model.asked(l.request + 1).IsZero() })
		return r.model.asked(l.request).Sub(published)
	}
	each(t, sleepers(), func(t *testing.T, h agent) {
		r := begin(t, h, event{when: always}, p)
		s := r.sit(h, "app", h.command(r, event{}))
		if h == (codex{}) { // which mail wakes after the first turn
			s.await(h.look().ready)
			s.say(prompt, func() bool { return r.model.heard() != nil })
		}
		var took []time.Duration
		r.until("the model knows that it has acked the first mail", func() bool { return !r.model.asked(2).IsZero() })
		for _, l := range p.letters[1:] {
			rest()
			took = append(took, wake(r, l))
		}
		s.say(cmp.Or(h.look().exit, "/exit"), s.ended)
		left := time.Now()
		r.until("nothing waits for mail", func() bool { return r.processes("wake") == nil })
		if late := time.Since(left); late > 5*time.Second {
			t.Errorf("a process waited for mail until %v after the end of its host", late)
		}
		if err := r.judge(); err != nil {
			t.Error(err)
		}
		r.quick(took)
	})
}

// each runs a test for several hosts side by side.
func each[H agent](t *testing.T, hosts []H, test func(*testing.T, H)) {
	installed(t)
	for _, h := range hosts {
		t.Run(label(h), func(t *testing.T) {
			t.Parallel()
			test(t, h)
		})
	}
}

// rest returns when each session can be woken again, and a wrong wake-up would have come.
func rest() {
	<-time.After(apart) // nothing marks the end of a time in which nothing is to happen
}

// quick checks the times from a publish to the request that has the mail.
func (r *run) quick(took []time.Duration) {
	r.t.Helper()
	slices.Sort(took)
	median := took[len(took)/2]
	r.t.Logf("%d wake-ups: median %.2f s, slowest %.2f s", len(took), median.Seconds(), slices.Max(took).Seconds())
	if busy := load(); busy > 2*float64(runtime.NumCPU()) {
		r.t.Logf("the machine is too busy for a judgement on the times: its load is %.0f", busy)
	} else if median > soon {
		r.t.Errorf("the median is %v", median)
	}
}

// load is how many processes wanted a processor in the last minute, where Linux tells.
func load() (last float64) {
	text, _ := os.ReadFile("/proc/loadavg")
	_, _ = fmt.Sscan(string(text), &last)
	return last
}

// waits returns once a number of sessions can be woken.
func (r *run) waits(sessions int) {
	r.t.Helper()
	r.until("mail can wake the agents", func() bool {
		return strings.Count(r.tundish("agents", "--json"), `"can_wake":true`) == sessions
	})
}

// asked is when the agent's request with a number came; zero for not yet.
func (m *model) asked(number int) time.Time {
	for _, q := range m.heard() {
		if q.Agent == number {
			return q.at
		}
	}
	return time.Time{}
}
