package runner

import (
	"context"
	"log/slog"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain/inbox"
)

// tellUser sends the user a message, which status shows and the notifier announces. It returns the message's
// id, or 0 if it could not be sent.
func (r *runner) tellUser(ctx context.Context, text string) int64 {
	if r.Person == "" {
		return 0
	}
	sent, err := session.TellUser(ctx, r.service.Inbox, r.Person, text, "")
	if err != nil {
		r.Note("%s could not be notified: %v", r.Person, err)
		return 0
	}
	r.StartNotifier(ctx)
	return sent.ID
}

// withdrawPauseMessage takes back the message about a pause that is over, so that it does not wait for the user
// in the morning.
func (r *runner) withdrawPauseMessage(ctx context.Context) {
	if r.pauseMessage != 0 {
		mailbox, _ := inbox.Mailbox(r.Person) // it holds the message, so its name is valid
		_, _ = r.service.Withdraw(ctx, mailbox, r.pauseMessage)
		r.pauseMessage = 0
	}
}

// reportIfFinished has the user notified if no job is open, unless another runner or a session has done so.
func (r *runner) reportIfFinished(ctx context.Context) {
	switch isNew, err := r.service.ReportIfFinished(ctx, r.Subscription); {
	case isNew:
		r.StartNotifier(ctx)
	case err != nil && ctx.Err() == nil:
		r.Note("the end of the queue could not be reported: %v", err)
	}
}

// noteHandler prints the log of Consume as notes. It leaves out the records about an attempt's result or age,
// because the runner has its own words for those.
type noteHandler struct {
	note func(format string, args ...any)
}

func (noteHandler) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelInfo }
func (h noteHandler) WithAttrs([]slog.Attr) slog.Handler             { return h }
func (h noteHandler) WithGroup(string) slog.Handler                  { return h }

func (h noteHandler) Handle(_ context.Context, record slog.Record) error {
	var details []string
	for attr := range record.Attrs {
		if attr.Key == "attempt" || attr.Key == "age" {
			return nil
		}
		details = append(details, attr.String())
	}
	if len(details) > 0 {
		record.Message += " (" + strings.Join(details, ", ") + ")"
	}
	h.note("%s", record.Message)
	return nil
}
