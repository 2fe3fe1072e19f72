package service

import (
	"context"
	"sync"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/prompts"
)

// surveyCache holds the last survey of the whole outbox.
type surveyCache struct {
	mu   sync.Mutex // also held while reading, so that concurrent callers share the result
	last *prompts.Survey
}

// RecentSurvey sums up the whole outbox. If that is large, the result may be that of an earlier call, so
// that status --watch and the page do not read all prompts at each refresh (OUT-22.11).
func (s *Service) RecentSurvey(ctx context.Context) (*prompts.Survey, error) {
	s.surveys.mu.Lock()
	defer s.surveys.mu.Unlock()
	if last := s.surveys.last; last != nil && last.IsReusable(s.options.Now()) {
		return last, nil
	}
	survey, err := s.OutboxView().Survey(ctx, "")
	if err == nil {
		s.surveys.last = survey
	}
	return survey, err
}

// ForgetSurvey makes the next RecentSurvey read the outbox. Call it after changing prompts.
func (s *Service) ForgetSurvey() {
	s.surveys.mu.Lock()
	defer s.surveys.mu.Unlock()
	s.surveys.last = nil
}

// OutboxSummaryAt is [OutboxSummary] for a result of RecentSurvey. It says so if that is no longer new.
func OutboxSummaryAt(survey *prompts.Survey, now time.Time) string {
	const noticeableAge = 10 * time.Second
	if now.Sub(survey.Now) < noticeableAge {
		return OutboxSummary(survey)
	}
	return "As of " + survey.Now.Local().Format(time.TimeOnly) + ": " + OutboxSummary(survey)
}
