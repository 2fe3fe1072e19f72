package service

import (
	"context"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/notify"
)

// agendaWithRecentMail returns the agenda with every message that is recent enough for a
// notification. Questions sort before other mail however old they are, and pile up if the user
// answers them in the agent's terminal. So the page is doubled until it ends with an old message
// that is not a question (NOTIFY-2).
func (s *Service) agendaWithRecentMail(ctx context.Context, person string) (Agenda, error) {
	for limit := notifyPageSize; ; limit *= 2 {
		agenda, err := s.Agenda(ctx, app.OpenMail{To: person, Limit: limit})
		if err != nil || len(agenda.Messages) < limit {
			return agenda, err
		}
		if last := agenda.Messages[len(agenda.Messages)-1]; last.Until == 0 && !notify.IsNews(last.At, s.options.Now().Unix()) {
			return agenda, nil
		}
	}
}
