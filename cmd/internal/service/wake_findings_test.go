package service

import (
	"strings"
	"testing"
	"time"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session"
)

// Rules: WAKE-9.1, WAKE-9.2
func TestEachReasonHasItsWordsItsRemedyAndItsWeight(t *testing.T) {
	now := time.Date(2026, 12, 16, 1, 0, 0, 0, time.UTC)
	for reason, want := range map[rules.Reason]struct {
		words  string
		weight Weight
	}{
		rules.Closed: {"closed", Transient}, rules.OtherLeads: {"DETAIL has worked", Transient}, rules.AwaitsPoll: {"tundish watch", Transient},
		rules.UsageLimit: {"limited until 03:00", Attention}, rules.Busy: {"busy", Transient}, rules.NoWaiter: {"no waiter", Transient},
		rules.NotInOnly: {"--only", Transient}, rules.Batched: {"a moment ago", Transient}, rules.ScreenUnknown: {"which conversation", Transient},
		rules.FolderGone: {"removed on 2026-12-16", Attention}, rules.RateLimit: {"60 times", Attention},
		rules.SourcesLimit: {"mail from sources waits", Transient},
		rules.LoginRefused: {"login has expired", Wrong}, rules.NoCredit: {"names no reset", Wrong}, rules.APIError: {"failed (DETAIL)", Wrong},
		rules.AwaitsRepeat: {"has ended its turn", Transient}, rules.Paused: {"paused", Transient}, rules.WakingOff: {"waking is off", Transient},
		rules.GitFailed: {"git failed: DETAIL", Wrong}, rules.Dialog: {"dialog (DETAIL)", Wrong},
		rules.WaiterKilled: {"killed", Wrong}, rules.NoticeFailed: {"notice failed: DETAIL", Wrong},
	} {
		n := explainBlocker(session.BlockedSession{WakeBlocker: rules.WakeBlocker{Reason: reason, Until: now.Add(2 * time.Hour), Detail: "DETAIL"}, Record: session.Record{Name: "app.claude"}}, now)
		if !strings.Contains(n.Text, want.words) || !strings.Contains(n.Text, "app.claude") || n.Remedy == "" || n.Weight != want.weight {
			t.Errorf("%s: %+v", reason, n)
		}
	}
}

// Another tool may have removed the hooks. A prompt does not help then, and only doctor finds the cause.
// Rules: WAKE-9.1
func TestSessionWhoseHooksAreSilentLeadsToDoctor(t *testing.T) {
	for _, reason := range []rules.Reason{rules.WaiterMissing, rules.NoticeIgnored} {
		blocked := session.BlockedSession{WakeBlocker: rules.WakeBlocker{Reason: reason}, Record: session.Record{Name: "app.claude"}}
		if remedy := explainBlocker(blocked, time.Now()).Remedy; !strings.HasSuffix(remedy, "run tundish doctor") {
			t.Errorf("%s: the remedy is %q", reason, remedy)
		}
	}
}

// Rules: SES-8.7
func TestARemovalNeedsAttentionOnlyInItsLastWeek(t *testing.T) {
	now := time.Date(2026, 12, 16, 1, 0, 0, 0, time.UTC)
	for left, want := range map[time.Duration]Weight{rules.Week + time.Hour: Transient, rules.Week: Attention, -time.Hour: Attention} {
		held := session.BlockedSession{WakeBlocker: rules.WakeBlocker{Reason: rules.FolderGone, Until: now.Add(left)}, Record: session.Record{Name: "app.claude"}}
		if got := explainBlocker(held, now).Weight; got != want {
			t.Errorf("%v before the removal, the weight is %v, want %v", left, got, want)
		}
	}
}
