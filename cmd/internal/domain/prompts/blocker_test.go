package prompts

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/outbox"
)

// Rules: OUT-22.13, WEB-1.7
func TestOnlyAWaitingPromptNamesWhatHoldsItBack(t *testing.T) {
	const (
		certain   = "it waits for the earlier prompt first of its session"
		uncertain = certain + ", unless its worker lets it overtake"
		failed    = ". That prompt has failed: too large"
	)
	afterFailure := func(session string) change {
		return behind(outbox.Entry{SessionID: session, Status: outbox.StatusError, AttemptNo: 1, AcceptedAt: now, LastError: "too large"})
	}
	untried := behind(outbox.Entry{Status: outbox.StatusPending, AcceptedAt: now})
	blocked := func(c *scene) { c.e.BlockedBy = "first" }
	wasSent := func(c *scene) { c.e.AttemptNo = 1 }

	for _, row := range []struct {
		name    string
		changes []change
		want    string
	}{
		{"it follows a failed prompt in strict order", []change{strict, afterFailure("s")}, certain + failed},
		{"the first is only waiting", []change{strict, untried}, certain},
		{"the order is not strict", []change{afterFailure("s")}, ""},
		{"it is the first of its session", []change{strict, afterFailure("other")}, ""},
		{"it names its blocker itself", []change{blocked}, certain},
		{"its workspace is paused", []change{strict, afterFailure("s"), held("by hand")}, "by hand"},
		{"it has failed too", []change{strict, afterFailure("s"), status(outbox.StatusError)}, ""},
		{"only the worker knows the order", []change{unconfigured, afterFailure("s")}, uncertain + failed},
		{"that worker has stopped", []change{unconfigured, afterFailure("s"), exited(1)}, uncertain + failed},
		{"it has already overtaken", []change{unconfigured, afterFailure("s"), wasSent}, ""},
		{"no worker has tried the first", []change{unconfigured, untried}, ""},
	} {
		survey, entry := stage(row.changes...)
		if got := survey.Diagnose(entry).Cause; got != row.want {
			t.Errorf("%s: the cause is %q, want %q", row.name, got, row.want)
		}
		isBehind := strings.HasPrefix(row.want, certain)
		if got := survey.Explain(entry); strings.Contains(got, "prompt first") != isBehind {
			t.Errorf("%s: the explanation is %q", row.name, got)
		}

		var wantCommands string
		var wantBehind, behind int64
		if strings.HasSuffix(row.want, failed) {
			wantCommands, wantBehind = "retry first; dismiss first", 1
		}
		for _, group := range survey.Groups() {
			behind += group.Behind
		}
		commands, hasError := commandsOf(Diagnosis{Steps: survey.BlockerSteps(entry)}), strings.Contains(survey.Explain(entry), failed)
		if commands != wantCommands || behind != wantBehind || hasError != (wantBehind > 0) {
			t.Errorf("%s: %d wait behind a failure, with the commands %q and the explanation %q", row.name, behind, commands, survey.Explain(entry))
		}
	}
}

// Rules: OUT-22.3, OUT-22.13
func TestAdviceForABlockerThatMayHaveArrivedWarnsOfASecondCopy(t *testing.T) {
	survey, entry := stage(strict, behind(outbox.Entry{Status: outbox.StatusError, Unknown: true, Reason: outbox.ReasonNoVerifier}))
	steps := survey.BlockerSteps(entry)
	if got := commandsOf(Diagnosis{Steps: steps}); got != "dismiss first; retry first --resend" || !strings.Contains(steps[1].Text, "twice") {
		t.Errorf("the steps are %+v", steps)
	}
	if cause := survey.Diagnose(entry).Cause; !strings.Contains(cause, "may or may not have arrived") {
		t.Errorf("the cause is %q", cause)
	}
}

// Rules: OUT-22.14
func TestOnlyAnUnusedOutboxGetsAdviceToNameAReceiver(t *testing.T) {
	for name, row := range map[string]struct {
		changes []change
		want    string
	}{
		"no worker has ever run":     {[]change{unconfigured}, "run --deliver RECEIVER"},
		"one was killed":             {[]change{unconfigured, seen(600)}, ""},
		"one has exited":             {[]change{unconfigured, exited(600)}, ""},
		"one has delivered a prompt": {[]change{unconfigured, delivered("w", 600)}, ""},
		"one has tried this prompt":  {[]change{unconfigured, unavailable(1)}, ""},
		"one has tried the first":    {[]change{unconfigured, behind(outbox.Entry{Status: outbox.StatusError, AttemptNo: 1})}, ""},
		"the route is configured":    {[]change{exited(600)}, "run"},
	} {
		survey, entry := stage(append([]change{neverSeen}, row.changes...)...)
		diagnosis := survey.Diagnose(entry)
		if len(diagnosis.Steps) == 0 || commandsOf(diagnosis) != row.want {
			t.Errorf("%s: %+v, want the command %q", name, diagnosis, row.want)
		}
		if text := survey.Explain(entry); strings.Contains(text, "outbox run") != (row.want != "") {
			t.Errorf("%s: the explanation is %q", name, text)
		}
	}
}
