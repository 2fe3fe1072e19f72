package web

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/cmd/internal/domain/backlog"
	"github.com/tundish-go/tundish/domain/inbox"
)

// figures parses the text format of Prometheus. Each value comes after the type of its gauge.
func figures(t *testing.T, text string) map[string]int64 {
	t.Helper()
	all, gauge := map[string]int64{}, ""
	value := regexp.MustCompile(`^([a-z_]+)(?:\{[a-z]+="((?:[^"\\]|\\[\\"n])*)"\})? ([0-9]+)$`)
	for line := range strings.Lines(text) {
		line = strings.TrimSuffix(line, "\n")
		if strings.HasPrefix(line, "# HELP ") {
			continue
		}
		if name, ok := strings.CutPrefix(line, "# TYPE "); ok {
			kind := " gauge"
			if strings.Contains(name, "_total ") {
				kind = " counter"
			}
			gauge = strings.TrimSuffix(name, kind)
			continue
		}
		found := value.FindStringSubmatch(line)
		if found == nil || found[1] != gauge {
			t.Fatalf("%q after the type of %s", line, gauge)
		}
		label := strings.NewReplacer(`\\`, `\`, `\"`, `"`, `\n`, "\n").Replace(found[2])
		all[strings.TrimPrefix(gauge, "tundish_")+" "+label], _ = strconv.ParseInt(found[3], 10, 64)
	}
	return all
}

func bearer(token string) func(*http.Request) {
	return func(q *http.Request) { q.Header.Set("Authorization", "Bearer "+token) }
}

// Rules: WEB-8.1, WEB-8.2
func TestMetricsShowTheInboxToTheToken(t *testing.T) {
	r := newRig(t)
	r.village()
	status, text, _ := r.ask("GET", "/metrics", "", bearer("token"))
	got := figures(t, text)
	for name, want := range map[string]int64{
		"items ": 48, "dead_letters ": 1, "leases ": 1, "subscribers ": 5, "outbox_entries error": 1, "outbox_entries pending": 0,
		"subscriber_unread_items reviewer": 2, "subscriber_oldest_unread_seconds night-watch": 372 * 60, "oldest_unread_seconds ": 372 * 60,
	} {
		if n, ok := got[name]; !ok || n != want {
			t.Errorf("%s is %d", name, n)
		}
	}
	if status != http.StatusOK {
		t.Error(status)
	}
	for name, c := range map[string]struct {
		change func(*http.Request)
		status int
	}{
		"a browser": {func(*http.Request) {}, 401}, "wrong": {bearer("tokem"), 401}, "empty": {bearer(""), 401},
		"foreign host": {func(q *http.Request) { bearer("token")(q); q.Host = "evil.example" }, 421},
	} {
		if status, text, _ := r.ask("GET", "/metrics", "", c.change); status != c.status || strings.Contains(text, "tundish_") {
			t.Errorf("%s: %d\n%s", name, status, text)
		}
	}
}

// Names never become lines of their own, and many of them only sums.
// Rules: WEB-8.1
func TestMetricsEscapeNamesAndSumManyOfThem(t *testing.T) {
	hostile := "a\"} 1\ntundish_items 9\\n\\"
	var one, many gauges
	one.writeInbox(app.Overview{Agents: []app.Agent{{Name: hostile, Unread: 7, Age: 8}}}, []backlog.Backlog{{Reader: hostile, Unread: 7, Age: 8, IsBound: true}})
	want := map[string]int64{
		"items ": 0, "dead_letters ": 0, "leases ": 0, "subscribers ": 1, "unread_items ": 7, "oldest_unread_seconds ": 8, "unread_is_bound ": 1,
		"subscriber_unread_items " + hostile: 7, "subscriber_oldest_unread_seconds " + hostile: 8,
	}
	if diff := cmp.Diff(want, figures(t, one.String())); diff != "" {
		t.Error(diff)
	}
	var all app.Overview
	var backlogs []backlog.Backlog
	for i := range maxSeries + 1 {
		all.Agents = append(all.Agents, app.Agent{Name: fmt.Sprint("a", i), Unread: 2})
		backlogs = append(backlogs, backlog.Backlog{Unread: 2})
	}
	many.writeInbox(all, backlogs)
	if got := figures(t, many.String()); len(got) != 7 || got["unread_items "] != 2*(maxSeries+1) {
		t.Error(got)
	}
}

// The worker serves the figures of the outbox, to the same token.
// Rules: WEB-8.2, WEB-8.3
func TestWorkerServesTheMetricsOfTheOutbox(t *testing.T) {
	r := newRig(t)
	r.stopped("web", "ses_1", "run the tests again")
	deps, address := r.page.WebDeps, ""
	deps.Private, deps.Listen, deps.Ready = t.TempDir(), "127.0.0.1:0", func(at string) { address = at }
	r.must(ServeMetrics(t.Context(), deps, func() error {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, address, nil)
		r.must(err)
		token, err := metricsToken(deps.Private)
		r.must(err)
		bearer(token)(request)
		answer, err := r.client.Do(request)
		r.must(err)
		text, err := io.ReadAll(answer.Body)
		r.must(err)
		if got := figures(t, string(text)); len(got) != 17 || got["outbox_entries error"] != 1 {
			t.Error(got)
		}
		return answer.Body.Close()
	}))
}

// Rules: WEB-8.4
func TestMetricsShowAStuckOutbox(t *testing.T) {
	now := time.Unix(5000, 0)
	var empty, stuck gauges
	empty.writeOutbox(outbox.Status{}, now)
	want := figures(t, empty.String())
	for name, n := range want {
		if n != 0 {
			t.Errorf("%s of an empty outbox is %d", name, n)
		}
	}
	stuck.writeOutbox(outbox.Status{
		OldestAt: time.Unix(1000, 0), LastLoopAt: time.Unix(2000, 0), Sweeps: map[string]int64{"rearmed": 3},
		Leases: []outbox.ActiveLane{{Stale: true}, {}}, Holds: []outbox.ParkedWorkspace{{}},
		FailedHooks: outbox.FailedHooks{Count: 7, OldestAt: time.Unix(4400, 0)},
	}, now)
	maps.Copy(want, map[string]int64{
		"outbox_oldest_entry_seconds ": 4000, "outbox_last_loop_timestamp_seconds ": 2000, "outbox_swept_total rearmed": 3,
		"outbox_leases ": 2, "outbox_stale_leases ": 1, "outbox_parked_workspaces ": 1,
		"outbox_failed_hooks ": 7, "outbox_oldest_failed_hook_seconds ": 600,
	})
	if diff := cmp.Diff(want, figures(t, stuck.String())); diff != "" {
		t.Error(diff)
	}
}

// Rules: WEB-8.5
func TestOnlyTheOldestAgeSkipsAClosedSession(t *testing.T) {
	var all gauges
	all.writeInbox(app.Overview{}, []backlog.Backlog{{NextAt: inbox.Suspended, Unread: 2, Age: 9000}, {Unread: 1, Age: 60}})
	if got := figures(t, all.String()); got["unread_items "] != 3 || got["oldest_unread_seconds "] != 60 {
		t.Error(got)
	}
}
