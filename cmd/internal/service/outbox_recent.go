package service

import (
	"context"
	"sync"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/prompts"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// surveyCache holds the last survey of the whole outbox.
type surveyCache struct {
	mu   sync.Mutex // also held while reading, so that concurrent callers share the result
	last *prompts.Survey
	list promptList
}

// promptList holds all prompts of a small outbox, without their texts.
type promptList struct {
	entries     []outbox.Entry
	fingerprint string // of the outbox when they were read; empty if they were not
	readAt      time.Time
}

// maxListAge limits how long a promptList is trusted, because a failover or a restore can change prompts without
// changing the fingerprint.
const maxListAge = 10 * time.Second

// RecentSurvey sums up the whole outbox. If that is large, the result may be that of an earlier call, so
// that status --watch and the page do not read all prompts at each refresh (OUT-22.11).
func (s *Service) RecentSurvey(ctx context.Context) (*prompts.Survey, error) {
	s.surveys.mu.Lock()
	defer s.surveys.mu.Unlock()
	if last := s.surveys.last; last != nil && last.IsReusable(s.options.Now()) {
		return last, nil
	}

	survey, err := s.surveys.read(ctx, s.OutboxView())
	if err == nil {
		s.surveys.last = survey
	}
	return survey, err
}

// read makes a new survey. For a screen that refreshes itself, it reads the prompts of a small outbox only if they have
// changed. It always judges them again, because time and leases matter too.
func (c *surveyCache) read(ctx context.Context, v OutboxView) (survey *prompts.Survey, err error) {
	if c.last == nil || c.last.Total >= fingerprintedPrompts {
		c.list = promptList{}
		return v.Survey(ctx, "")
	}

	err = v.Store.ViewOutbox(ctx, func(r storage.OutboxReader) error {
		if err := c.list.refresh(r, v.Now()); err != nil {
			return err
		}
		if c.list.fingerprint == "" {
			survey, err = v.readSurvey(r, storage.EntryQuery{HeadsOnly: true}, nil)
			return err
		}

		facts, err := v.readFacts(r)
		if err != nil {
			return err
		}
		survey = prompts.NewSurvey(facts)
		for _, e := range c.list.entries {
			survey.Add(e)
		}
		return nil
	})
	return survey, err
}

// refresh brings the list up to date. It leaves it without a fingerprint if the store has none, or the outbox has
// outgrown it.
func (l *promptList) refresh(r storage.OutboxReader, now time.Time) error {
	ours, ok := r.(storage.PromptReader)
	if !ok {
		return nil
	}
	fingerprint, err := ours.Fingerprint(fingerprintedPrompts)
	if err != nil {
		return err
	}
	if fingerprint == l.fingerprint && now.Sub(l.readAt).Abs() < maxListAge {
		return nil
	}

	*l = promptList{}
	entries, err := readPrompts(r, storage.EntryQuery{HeadsOnly: true, Limit: fingerprintedPrompts})
	if err != nil {
		return err
	}
	if len(entries) < fingerprintedPrompts {
		*l = promptList{entries, fingerprint, now}
	}
	return nil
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
