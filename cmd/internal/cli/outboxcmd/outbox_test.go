package outboxcmd

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tundish-go/tundish/adapters/config"
	"github.com/tundish-go/tundish/adapters/config/routes"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/domain"
	rules "github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/lib/home"
)

// guide returns the page on a topic, which tundish docs prints too.
func guide(t *testing.T, topic string) string {
	t.Helper()
	page, err := os.ReadFile("../../../../docs/guides/" + topic + ".md")
	if err != nil {
		t.Fatal(err)
	}
	return string(page)
}

// OUT-16: the configuration in the guide holds every key with its default.
func TestGuideListsEveryOutboxDefault(t *testing.T) {
	_, section, _ := strings.Cut(guide(t, "configuration"), "## The outbox\n")
	_, after, _ := strings.Cut(section, "```yaml\n")
	text, _, ok := strings.Cut(after, "```")
	path := filepath.Join(t.TempDir(), "config.yml")
	if err := os.WriteFile(path, []byte(text), 0o600); !ok || err != nil {
		t.Fatal(ok, err)
	}
	settings, err := config.Load(path, home.Folder)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(outbox.DefaultConfig(), settings.Outbox.Config); diff != "" {
		t.Error(diff)
	}
	if settings.Outbox.Drain != outbox.DefaultDrain {
		t.Errorf("the drain is %v", settings.Outbox.Drain)
	}
	if err := routes.CheckConfig(settings.Outbox); err != nil {
		t.Error(err)
	}
}

// OUT-15, OUT-16: the guide's entry is one as receivers get it, its fields are
// explained, and so is how long a receiver that is away is waited for.
func TestGuideShowsAnEntryAsReceiversGetIt(t *testing.T) {
	page := guide(t, "outbox")
	_, after, _ := strings.Cut(page, "```json\n")
	line, _, _ := strings.Cut(after, "\n")
	var e outbox.Entry
	if err := json.Unmarshal([]byte(line), &e); err != nil {
		t.Fatal(err)
	}
	got, err := json.Marshal(e)
	if diff := cmp.Diff(line, string(got)); err != nil || diff != "" {
		t.Error(err, diff)
	}
	var fields map[string]any
	if err := json.Unmarshal(got, &fields); err != nil {
		t.Fatal(err)
	}
	for name := range fields {
		if !strings.Contains(page, "`"+name+"`") {
			t.Errorf("the guide does not explain %s", name)
		}
	}
	c, wait := outbox.DefaultConfig(), time.Duration(0)
	for failures := 1; failures < c.MaxTransientFailures; failures++ {
		wait += rules.Backoff(c.RetryBackoff, c.MaxBackoff, failures)
	}
	if wait != 32*time.Minute+30*time.Second || !strings.Contains(page, "about 33 minutes") {
		t.Errorf("a receiver that is away is waited for %v", wait)
	}
}

// OUT-9, OUT-16: an entry is one line, whatever its names and errors are.
// Rules: OUT-16.2
func TestEntryIsAlwaysOneLine(t *testing.T) {
	now := time.Unix(1000, 0)
	base := outbox.Entry{ID: "ob_1", WorkspaceID: "w", SessionID: "s", Text: "secret", Status: outbox.StatusPending, AcceptedAt: now}
	const begin = "ob_1\tw\ts\t"
	for name, test := range map[string]struct {
		change func(*outbox.Entry)
		want   string
	}{
		"due":   {func(*outbox.Entry) {}, begin + "pending\tattempts=0\tdue=now\tunknown=0\treason=\tblocked=\tprior_since=\tlast_error="},
		"waits": {func(e *outbox.Entry) { e.NextAttemptAt, e.Attempts = now.Add(8100*time.Millisecond), 2 }, begin + "pending\tattempts=2\tdue=9s\tunknown=0\treason=\tblocked=\tprior_since=\tlast_error="},
		"error": {func(e *outbox.Entry) {
			e.Status, e.Reason, e.Unknown, e.LastError = outbox.StatusError, "a\tb", true, "\u202e"
		}, begin + "error\tattempts=0\tdue=-\tunknown=1\treason=\"a\\tb\"\tblocked=\tprior_since=\tlast_error=\"\\u202e\""},
		"sends":  {func(e *outbox.Entry) { e.Status, e.SendToken = outbox.StatusDelivering, "t" }, begin + "delivering\tattempts=0\tdue=-\tunknown=0\treason=\tblocked=\tprior_since=\tlast_error="},
		"prior":  {func(e *outbox.Entry) { e.Status, e.PriorSince = outbox.StatusDelivering, now }, begin + "delivering\tattempts=0\tdue=now\tunknown=0\treason=\tblocked=\tprior_since=1970-01-01T00:16:40Z\tlast_error="},
		"flight": {func(e *outbox.Entry) { e.BlockedByInFlight, e.InFlightFor = true, 3900*time.Millisecond }, begin + "pending\tattempts=0\tdue=now\tunknown=0\treason=\tblocked=in-flight for 3s\tprior_since=\tlast_error="},
		"stale": {func(e *outbox.Entry) {
			e.BlockedByInFlight, e.StaleLease, e.InFlightFor, e.BlockedBy = true, true, time.Minute, "ob_0"
		}, begin + "pending\tattempts=0\tdue=now\tunknown=0\treason=\tblocked=by ob_0, in-flight for 1m0s (stale)\tprior_since=\tlast_error="},
		"odd": {func(e *outbox.Entry) { e.WorkspaceID, e.Status = "a\nb", "\x1b" }, "ob_1\ta\\u000ab\ts\t\\u001b\tattempts=0\tdue=-\tunknown=0\treason=\tblocked=\tprior_since=\tlast_error="},
	} {
		e := base
		test.change(&e)
		if got := entryLine(e, now); got != test.want {
			t.Errorf("%s:\n got %q\nwant %q", name, got, test.want)
		}
	}
}

// OUT-16, VIEW-3: the JSON of a status has whole seconds, and a 0 for what was not
// counted; what only some databases have is counted too.
// Rules: OUT-16.11
func TestStatusJSONHasWholeSecondsAndEveryCount(t *testing.T) {
	status := outbox.Status{
		Entries: map[string]int64{outbox.StatusError: 2, "unreadable": 1}, Sweeps: map[string]int64{"rearmed": 3},
		Leases:     []outbox.ActiveLane{{WorkspaceID: "w", SessionID: "s", EntryID: "ob_1", Owner: "o", For: 1999 * time.Millisecond, Stale: true}},
		Holds:      []outbox.ParkedWorkspace{{WorkspaceID: "w", For: 999 * time.Millisecond}},
		LastLoopAt: time.Unix(1000, 0),
	}
	const want = `{"entries":{"delivering":0,"error":2,"parked":0,"pending":0,"unreadable":1,"verifying":0},` +
		`"sweeps":{"completed":0,"indeterminate":0,"rearmed":3,"unchanged":0},` +
		`"leases":[{"workspaceID":"w","sessionID":"s","entryID":"ob_1","owner":"o","for":1,"stale":true}],` +
		`"holds":[{"workspaceID":"w","for":0}],"lastLoopAt":"1970-01-01T00:16:40.000Z"}`
	if got := domain.JSON(newStatusJSON(status)); got != want {
		t.Errorf("\n got %s\nwant %s", got, want)
	}
}
