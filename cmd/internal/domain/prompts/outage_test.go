package prompts

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: OUT-22.16
func TestUncountedTriesDoNotHideAnOutage(t *testing.T) {
	swept := outbox.Entry{Status: outbox.StatusPending, AttemptNo: 1, TransientFails: 2, AcceptedAt: ago(600), LastAttemptAt: now}

	check := table.Of(t, swept, func(e outbox.Entry) Urgency {
		_, urgency := judgeByAttempts(e)
		return urgency
	})
	check("the receiver is unavailable after ten minutes", Stuck, nil)
	check("the prompt is younger", Passing, func(e *outbox.Entry) { e.AcceptedAt = ago(599) })
	check("its last send reached the receiver", Passing, func(e *outbox.Entry) { e.Attempts, e.FailedNo = 1, 1 })
}

// Rules: OUT-22.15
func TestPromptsThatAnOutageHoldsBackAreNoTroubleOfTheirOwn(t *testing.T) {
	waiting := outbox.Entry{WorkspaceID: "w", Status: outbox.StatusPending, AcceptedAt: ago(1200)}
	holder, failed := waiting, waiting
	holder.AttemptNo, holder.TransientFails, holder.NextAttemptAt = 1, 12, now.Add(time.Minute)
	failed.AttemptNo, failed.FailedNo, failed.Attempts, failed.NextAttemptAt = 1, 1, 1, now.Add(time.Minute)

	for _, hasRoute := range []bool{true, false} {
		empty, _ := stage(func(c *scene) { c.route.Exists = hasRoute })
		survey := NewSurvey(empty.Facts)
		add := func(session string, e outbox.Entry) outbox.Entry {
			e.SessionID, e.Seq = session, survey.Total+1
			e.ID = fmt.Sprint("p", e.Seq)
			survey.Add(e)
			return e
		}
		add("alone", holder)
		earlier := add("ann", failed)
		add("ann", holder)
		add("bob", holder)
		held := add("ann", waiting)
		add("ann", waiting)
		add("bob", waiting)

		if got := survey.Diagnose(held); got.Urgency != Fine || got.Cause != "it waits for the earlier prompt p3 of its session" {
			t.Errorf("a prompt that is held back has the diagnosis %+v", got)
		}
		if got := survey.Diagnose(earlier); got.State != Retrying {
			t.Errorf("an earlier prompt has the diagnosis %+v", got)
		}

		groups := survey.Groups()
		want := HeldBack{Prompts: 3, Sessions: 2, SessionID: "ann", HolderID: "p3"}
		if len(groups) != 1 || groups[0].HeldBack != want || !strings.Contains(groups[0].Steps[0].Text, "ann wait for the prompt p3.") {
			t.Errorf("the groups are %+v", groups)
		}
	}
}
