package prompts

import (
	"fmt"

	"github.com/tundish-go/tundish/domain/outbox"
)

// DiagnoseCallback judges a delivered prompt for which OnDelivered has failed (OUT-7.14).
func (s *Survey) DiagnoseCallback(hook outbox.FailedHook) Diagnosis {
	text := "The receiver has the prompt, but your service's OnDelivered has failed for it. Fix the cause. The service then repeats the call by itself"
	if !s.WorkerRuns() {
		text += ", once it runs again"
	}
	return Diagnosis{
		State:   CallbackFailing,
		Urgency: stuckIf(outbox.IsOverdue(hook.DeliveredAt, s.Now)),
		Cause:   plainError(hook.Error),
		Steps:   []Step{{Text: text + "."}},
	}
}

// ExplainCallback is [Survey.Explain] for a delivered prompt for which OnDelivered has failed.
func ExplainCallback(hook outbox.FailedHook) string {
	return "Its receiver has accepted it, but OnDelivered has yet to succeed. The last call failed with: " + plainError(hook.Error)
}

// callbackGroups returns a group for each workspace with failed hooks. The oldest stands for them.
func (s *Survey) callbackGroups() (groups []Group) {
	indexOf := map[string]int{}
	for _, hook := range s.FailedHooks {
		if _, isKnown := indexOf[hook.Workspace]; !isKnown {
			indexOf[hook.Workspace] = len(groups)
			groups = append(groups, s.newCallbackGroup(hook))
		}
		groups[indexOf[hook.Workspace]].Count++
	}
	return groups
}

func (s *Survey) newCallbackGroup(oldest outbox.FailedHook) Group {
	diagnosis := s.DiagnoseCallback(oldest)
	if len(s.FailedHooks) >= outbox.MaxFailedHooks {
		diagnosis.Steps = append(diagnosis.Steps, Step{Text: fmt.Sprintf("There may be more, because only the oldest %d are counted.", outbox.MaxFailedHooks)})
	}
	diagnosis.Steps = append(diagnosis.Steps, step("To read the oldest prompt:", "show", ShortID(oldest.EntryID)))
	return Group{Diagnosis: diagnosis, Example: outbox.Entry{ID: oldest.EntryID, WorkspaceID: oldest.Workspace}}
}
