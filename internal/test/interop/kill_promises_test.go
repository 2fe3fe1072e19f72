//go:build unix

package interop_test

import (
	"slices"
	"strconv"
	"strings"
)

// verify checks the database, and everything that was promised.
func (m *massacre) verify(seen map[string]*delivery) {
	m.t.Helper()
	for _, b := range binaries {
		if out := m.ok(b, "check"); out != "ok\n" {
			m.t.Errorf("check of the %s build printed %q", b.name, out)
		}
	}
	there := m.list(mixed(0), "q")
	payload := map[int64]string{}
	for _, item := range there {
		payload[item.ID] = string(item.Payload)
	}
	for id, want := range m.stored {
		if payload[id] != want {
			m.t.Errorf("item %d was acknowledged as %s and is now %q", id, want, payload[id])
		}
	}
	for _, item := range m.list(mixed(1), "q", "--unacked", "--subscription", "work") {
		if m.acked[item.ID] {
			m.t.Errorf("the ack of item %d was answered and is lost", item.ID)
		}
	}
	repeats := 0
	for who, d := range seen {
		repeats += m.atLeastOnce(who, d, there)
	}
	if len(m.stored) == 0 || len(m.acked) == 0 {
		m.t.Errorf("%d items and %d acks were acknowledged", len(m.stored), len(m.acked))
	}
	m.t.Logf("%d of %d processes killed, %d items acknowledged, %d stored, %d acks, %d printed again after a kill",
		m.killed, m.started, len(m.stored), len(there), len(m.acked), repeats)
}

// atLeastOnce: nothing is skipped, and only what a killed pull printed may have
// been printed twice. It returns the number of repeated items.
func (m *massacre) atLeastOnce(who string, d *delivery, there []stored) (repeats int) {
	m.t.Helper()
	if !slices.IsSorted(d.certain) {
		m.t.Errorf("%s: items came out of order", who)
	}
	times := map[int64]int{}
	for _, id := range d.certain {
		times[id]++
		if times[id] > 1 {
			m.t.Errorf("%s: item %d was delivered %d times by pulls that ended well", who, id, times[id])
		}
	}
	for _, id := range d.uncertain {
		if times[id]++; times[id] > 1 {
			repeats++
		}
	}
	var skipped []string
	for _, item := range there {
		if times[item.ID] == 0 {
			skipped = append(skipped, strconv.FormatInt(item.ID, 10))
		}
	}
	if len(skipped) > 0 {
		m.t.Errorf("%s: %d items were never printed: %s", who, len(skipped), strings.Join(skipped[:min(20, len(skipped))], " "))
	}
	return repeats
}
