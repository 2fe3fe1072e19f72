package service

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/shell"
)

func conversationState(subscription string, job int64) string {
	return fmt.Sprintf("job conversation/%s/%d", subscription, job)
}

// SetJobConversation stores a job's last conversation for 30 days. The zero value deletes an earlier one (WORK-7).
func SetJobConversation(ctx context.Context, in *app.Internal, subscription string, job int64, conversation host.Conversation) error {
	old, err := in.State(ctx, conversationState(subscription, job))
	if err != nil || old.Version == 0 && conversation.ID == "" {
		return err
	}
	change := app.StateChange{Name: old.Name, Version: old.Version}
	if conversation.ID != "" {
		change.Data = func([]int64) ([]byte, error) { return json.Marshal(conversation) }
	}
	_, err = in.CommitState(ctx, change)
	return err
}

// resumeCommandOf returns the command that opens a job's last conversation, or "". Anybody may have written the
// state, so the command is built from its checked and quoted parts.
func resumeCommandOf(ctx context.Context, in *app.Internal, subscription string, job int64) string {
	var conversation host.Conversation
	state, err := in.State(ctx, conversationState(subscription, job))
	if err != nil || json.Unmarshal(state.Data, &conversation) != nil {
		return ""
	}
	resume := conversation.ResumeCommand()
	if resume == "" || !filepath.IsAbs(conversation.Folder) {
		return ""
	}

	if variable := conversation.StateVariable(); variable != "" && filepath.IsAbs(conversation.StateFolder) {
		resume = variable + "=" + shell.Quote(conversation.StateFolder) + " " + resume
	}
	return "cd " + shell.Quote(conversation.Folder) + " && " + resume
}
