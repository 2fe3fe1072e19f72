package prompts

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/outbox"
)

func failedHooks(hooks ...outbox.FailedHook) change {
	return func(c *scene) { c.FailedHooks = hooks }
}

// Rules: OUT-7.14
func TestFailingCallbackNeedsTheUserAfterTenMinutes(t *testing.T) {
	survey, _ := stage(failedHooks(
		outbox.FailedHook{EntryID: testID, Workspace: "billing", DeliveredAt: ago(600), Error: "the meter is down"},
		outbox.FailedHook{EntryID: "second", Workspace: "chat", DeliveredAt: ago(599), Error: "a deadlock"},
		outbox.FailedHook{EntryID: "third", Workspace: "billing", DeliveredAt: ago(1), Error: "a timeout"},
	))

	var got []string
	for _, g := range survey.Groups() {
		got = append(got, fmt.Sprintf("%s: %s, %d, %t, %s, %s", g.Example.WorkspaceID, g.State, g.Count, g.NeedsUser(), g.Cause, commandsOf(g.Diagnosis)))
	}
	want := []string{
		"billing: callback failing, 2, true, the meter is down, show 71224be8",
		"chat: callback failing, 1, false, a deadlock, show second",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Rules: OUT-7.14
func TestFailingCallbackSaysWhatElseTheUserMustKnow(t *testing.T) {
	hook := outbox.FailedHook{EntryID: testID, Workspace: "w", DeliveredAt: now}
	for words, cause := range map[string]change{
		"once it runs again": exited(1),
		"There may be more":  failedHooks(slices.Repeat([]outbox.FailedHook{hook}, outbox.MaxFailedHooks)...),
	} {
		plain, _ := stage(failedHooks(hook))
		changed, _ := stage(failedHooks(hook), cause)
		without, with := fmt.Sprint(plain.Groups()[0].Steps), fmt.Sprint(changed.Groups()[0].Steps)
		if strings.Contains(without, words) || !strings.Contains(with, words) {
			t.Errorf("only the second should say %q: %s and %s", words, without, with)
		}
	}
}
