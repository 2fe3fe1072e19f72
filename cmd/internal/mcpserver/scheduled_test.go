package mcpserver

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

func (h *house) listScheduled(arguments args) (out listScheduledOutput) {
	h.must(json.Unmarshal([]byte(h.good("list_scheduled", arguments)), &out))
	return out
}

// Rules: MCP-3.7
func TestAReminderIsFoundAndTakenBack(t *testing.T) {
	h := newHouse(t, "w").connect()
	if got := h.good("list_scheduled", args{}); got != `{"items":[]}` {
		t.Error(got)
	}
	at := time.Now().Add(3 * time.Hour)
	h.good("publish", args{"queue": "q", "payload": 1, "delay": "3d"})
	h.good("send", args{"to": "w", "text": "look at the deploy", "at": at.Format(time.TimeOnly)})

	all := h.listScheduled(args{}).Items
	if len(all) != 2 || all[0].Scheduled != 2 || !strings.Contains(string(all[0].Payload), "look at the deploy") {
		t.Fatalf("%+v", all)
	}
	if !strings.Contains(all[0].Due, "T"+at.Format(time.TimeOnly)) || all[0].At > at.Unix() || all[0].At < at.Unix()-3600 { // an hour can be repeated
		t.Errorf("the reminder for %s is due at %s, @%d", at, all[0].Due, all[0].At)
	}
	if got := h.good("unschedule", args{"number": 2}); got != `{"unscheduled":2}` {
		t.Error(got)
	}
	if rest := h.listScheduled(args{"queue": "mail:w"}).Items; len(rest) != 0 {
		t.Errorf("%+v", rest)
	}
	h.bad("unschedule", args{"number": 2}, "number 2", "list_scheduled")
	h.bad("unschedule", args{"number": 0}, "0 is not", "list_scheduled")
	h.bad("list_scheduled", args{"limit": -1}, "limit -1")
}

// Rules: MCP-3.7
func TestTheListOfScheduledItemsIsShort(t *testing.T) {
	h := newHouse(t, "w").connect()
	for _, size := range []int{2 * maxListBytes, 1, 1} {
		h.good("publish", args{"queue": "q", "payload": strings.Repeat("x", size), "delay": "1h"})
	}
	out := h.listScheduled(args{})
	if len(out.Items) != 1 || out.LeftOut != 2 || !out.Items[0].Truncated || out.Items[0].CutFrom != 2*maxListBytes+2 || len(out.Items[0].Payload) > maxListBytes+10 {
		t.Errorf("%d items are listed, and %d left out", len(out.Items), out.LeftOut)
	}
}

// Rules: MCP-3.7
func TestPeriodicJobsAreListedApartFromScheduledItems(t *testing.T) {
	h := newHouse(t, "w").connect()
	due := time.Now().Add(24 * time.Hour)
	_, err := h.inbox.Import(t.Context(), strings.NewReader(fmt.Sprintf(`{"type":"header","format":"tundish-export","version":4}
{"type":"periodic","queue":"reports","key":"nightly","due":%d,"seen_at":%d}
{"type":"periodic","queue":"bills","key":"missed","due":1000,"seen_at":%[2]d}
{"type":"end","lines":3}`, due.Unix(), time.Now().Unix())))
	h.must(err)

	want := []periodicOutput{{Queue: "reports", Key: "nightly", NextRun: due.Format(time.RFC3339)}}
	if out := h.listScheduled(args{"queue": "reports"}); len(out.Items) != 0 || !slices.Equal(out.Periodic, want) {
		t.Errorf("got %+v, want only %+v", out, want)
	}
	first := h.listScheduled(args{"limit": 1}).Periodic
	if len(first) != 1 || first[0].NextRun != "" || !strings.HasPrefix(first[0].Explanation, "No program has published the run") {
		t.Errorf("got %+v, want only the missed run", first)
	}
}
