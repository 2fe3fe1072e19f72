package service

import (
	"context"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/domain/notify"
)

// stuckWithRecentMail is Stuck with every message that may be news. Questions come before other mail
// however old they are, and pile up if the user answers them in the agent's terminal. So the page grows
// until it ends with an old message that is no question (NOTIFY-2).
func (s *Service) stuckWithRecentMail(ctx context.Context, person string) (Agenda, error) {
	for limit := notifyLetters; ; limit *= 2 {
		stuck, err := s.Agenda(ctx, app.OpenMail{To: person, Limit: limit})
		if err != nil || len(stuck.Messages) < limit {
			return stuck, err
		}
		if last := stuck.Messages[len(stuck.Messages)-1]; last.Until == 0 && !notify.IsNews(last.At, s.o.Now().Unix()) {
			return stuck, nil
		}
	}
}
