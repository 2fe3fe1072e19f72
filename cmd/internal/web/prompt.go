package web

import (
	"context"

	"github.com/tundish-go/tundish/cmd/internal/domain/prompts"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
)

// promptData is what the page of one prompt shows (WEB-1.10). It has nothing about the other prompts, so that a busy
// outbox does not make the browser download a long text again.
type promptData struct {
	ID          string     // as it was asked for
	Row         *promptRow // nil if the outbox does not know the prompt
	DeliveredAt int64      // 0 unless it was delivered
	Advice      []string   // whole sentences
	Notes       []string   // what keeps all prompts of its workspace waiting
}

func (s *server) fillPrompt(ctx context.Context, p *page, id string) error {
	data := &promptData{ID: domain.Shorten(id)}
	p.Title, p.Template, p.Data = "Prompt "+domain.Shorten(prompts.ShortID(id)), "promptPage", data
	prompt, isKnown, err := s.OutboxView().FindPrompt(ctx, id)
	if err != nil || !isKnown {
		return err
	}

	diagnosis := prompt.Diagnose()
	row := s.newPromptRow(*p, service.DiagnosedPrompt{Entry: prompt.Entry, Diagnosis: diagnosis})
	row.Text, row.Folds, row.IsCut = prompt.Entry.Text, false, false
	data.Row = &row
	if prompt.DeliveredAt.IsZero() {
		data.Notes = s.delayNotes(ctx, prompt.Entry.WorkspaceID)
		return nil
	}

	row.Buttons, data.DeliveredAt = nil, prompt.DeliveredAt.Unix()
	for _, step := range diagnosis.Steps {
		data.Advice = append(data.Advice, step.Text)
	}
	return nil
}
