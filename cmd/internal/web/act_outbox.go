package web

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/cmd/internal/domain/prompts"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/ports/storage"
)

// readPrompt returns the prompt that a form names.
func (s *server) readPrompt(ctx context.Context, f form) (outbox.Entry, error) {
	entries, err := s.Outbox.List(ctx, f.Get("workspace"), f.Get("session"))
	if err != nil {
		return outbox.Entry{}, err
	}
	i := slices.IndexFunc(entries, func(e outbox.Entry) bool { return e.ID == f.Get("id") })
	if i < 0 {
		return outbox.Entry{}, s.newGonePromptError(ctx, f)
	}
	return entries[i], nil
}

const promptIsNotInError = "is no longer in error"

// newGonePromptError says what has become of a form's prompt, which has left the outbox.
func (s *server) newGonePromptError(ctx context.Context, f form) error {
	prompt, isKnown, err := s.OutboxView().FindPrompt(ctx, f.Get("id"))
	switch {
	case err != nil:
		return newPromptError(f, "has been delivered or deleted")
	case isKnown && !prompt.DeliveredAt.IsZero():
		return newPromptError(f, "has been delivered")
	}
	return newPromptError(f, "is gone, and no delivery of it is on record")
}

func newPromptError(f form, reason string) error {
	return &domain.Error{
		Code: domain.Claimed, Text: fmt.Sprintf("nothing was changed, because the prompt %s %s", domain.Shorten(prompts.ShortID(f.Get("id"))), reason),
		Remedy: "look at the outbox again",
	}
}

// namePrompt returns the subject of a sentence about a prompt.
func namePrompt(e outbox.Entry) string {
	return fmt.Sprintf("The prompt %s for %s in %s", prompts.ShortID(e.ID), e.SessionID, e.WorkspaceID)
}

// promptQuestion returns a question about a prompt, which is out of date after the next send (WEB-3.3).
func promptQuestion(e outbox.Entry, fate, yes string, warnings ...string) question {
	return question{Text: namePrompt(e) + " " + fate + ".", Quote: e.Text, Warnings: warnings, Yes: yes, state: toString(e.AttemptNo)}
}

// askAfterBusy returns the question of an action that found its prompt busy. That passes by itself, so the user may
// repeat the action with one click (WEB-3.9).
func askAfterBusy(f form, q question) error {
	q.Refusal = "Nothing was done, because the prompt was being sent or checked just then. Try again in a moment."
	return f.ask(q)
}

// retry gives a prompt in error back to the worker, who first checks one that may have arrived. If nothing can
// check it, or the form has the field "resend", it is sent again after a question.
func (s *server) retry(ctx context.Context, f form) (notice, error) {
	defer s.ForgetSurvey()
	e, err := s.readPrompt(ctx, f)
	if err != nil {
		return notice{}, err
	}
	if e.Status != outbox.StatusError {
		return notice{}, newPromptError(f, promptIsNotInError)
	}
	if f.Get("resend") != "" {
		return s.resend(ctx, f, e)
	}

	needsCheck := e.Unknown && !s.isIdempotent(e.WorkspaceID)
	q := promptQuestion(e, "will be sent again", "Send it again")
	if needsCheck {
		q = promptQuestion(e, "will be checked again, and sent if the verifier finds it absent", "Check it again")
	}

	err = s.retryWith(ctx, f, q, outbox.RetryOptions{})
	switch {
	case errors.Is(err, outbox.ErrFateUnknown):
		return s.resend(ctx, f, e)
	case err != nil:
		return notice{}, err
	case needsCheck:
		return noticef("%s waits to be checked again. If the verifier finds it absent, it is sent.", namePrompt(e)).with(s.delayNotes(ctx, e.WorkspaceID)...), nil
	}
	return s.waitsToBeSent(ctx, e), nil
}

func (s *server) resend(ctx context.Context, f form, e outbox.Entry) (notice, error) {
	warning := "Nobody knows whether this prompt arrived. Look at the session first: if you send it again, it may be there twice."
	if s.isIdempotent(e.WorkspaceID) {
		warning = "Nobody knows whether this prompt arrived. Its route is idempotent, so the receiver should ignore a second copy."
	}
	q := promptQuestion(e, "will be sent again", "Send it again", warning)
	if err := f.require(q); err != nil {
		return notice{}, err
	}
	if err := s.retryWith(ctx, f, q, outbox.RetryOptions{Resend: true}); err != nil {
		return notice{}, err
	}
	return s.waitsToBeSent(ctx, e), nil
}

// retryWith retries the prompt that a form names. If that is busy, it asks q.
func (s *server) retryWith(ctx context.Context, f form, q question, options outbox.RetryOptions) error {
	result, err := s.Outbox.RetryWith(ctx, f.Get("workspace"), f.Get("session"), f.Get("id"), options)
	switch {
	case err != nil:
		return err
	case result == outbox.RetryNotFound:
		return s.newGonePromptError(ctx, f)
	case result == outbox.RetryBusy:
		return askAfterBusy(f, q)
	case result == outbox.RetryNotError:
		return newPromptError(f, promptIsNotInError)
	}
	return nil
}

func (s *server) waitsToBeSent(ctx context.Context, e outbox.Entry) notice {
	return noticef("%s waits to be sent again.", namePrompt(e)).with(s.delayNotes(ctx, e.WorkspaceID)...)
}

// delayNotes returns a note for each thing that keeps all prompts of a workspace waiting. It hides an error, because it
// follows a change that has succeeded.
func (s *server) delayNotes(ctx context.Context, workspace string) (notes []string) {
	survey, err := s.OutboxView().Walk(ctx, storage.EntryQuery{Workspace: workspace, HeadsOnly: true, Limit: 1}, nil)
	if err != nil || survey.Total == 0 {
		return nil
	}
	if _, isPaused := survey.Holds[workspace]; isPaused {
		notes = append(notes, fmt.Sprintf("the workspace %s is paused, so nothing happens until you resume it", workspace))
	}
	if !survey.WorkerRuns() {
		notes = append(notes, "no worker is running, so nothing happens until you start one")
	}
	return notes
}

// isIdempotent reports whether the configured route of a workspace says that its receiver ignores copies.
func (s *server) isIdempotent(workspace string) bool {
	routes := s.OutboxView().Settings.Routes
	i := slices.IndexFunc(routes, func(route outbox.Route) bool { return route.Matches(workspace) })
	return i >= 0 && routes[i].Idempotent
}

func (s *server) dismiss(ctx context.Context, f form) (notice, error) {
	defer s.ForgetSurvey()
	e, err := s.readPrompt(ctx, f)
	if err != nil {
		return notice{}, err
	}
	q := promptQuestion(e, "will be deleted for good", "Delete it")
	if e.Status == outbox.StatusPending {
		q.Warnings = append(q.Warnings, "It waits to be sent.")
	}
	if err := f.require(q); err != nil {
		return notice{}, err
	}

	switch result, err := s.Outbox.Dismiss(ctx, e.WorkspaceID, e.SessionID, e.ID); {
	case err != nil:
		return notice{}, err
	case result == outbox.DismissNotFound:
		return notice{}, s.newGonePromptError(ctx, f)
	case result == outbox.DismissBusy:
		return notice{}, askAfterBusy(f, q)
	}
	return noticef("%s was deleted.", namePrompt(e)), nil
}

func (s *server) park(ctx context.Context, f form) (notice, error) {
	defer s.ForgetSurvey()
	workspace := f.Get("workspace")
	count, err := s.Outbox.ParkWorkspace(ctx, workspace, "by "+s.Person)
	if err != nil {
		return notice{}, err
	}
	return noticef("The workspace %s is paused, with %s.", workspace, humanize.Count(int64(count), "prompt")), nil
}

func (s *server) resume(ctx context.Context, f form) (notice, error) {
	defer s.ForgetSurvey()
	workspace := f.Get("workspace")
	survey, err := s.OutboxView().Survey(ctx, workspace)
	if err != nil {
		return notice{}, err
	}
	if survey.HasParkedInDoubt(workspace) {
		const warning = "Some of its prompts may have been sent before a restore or a failover. Delete those that have arrived first, or they may arrive twice."
		if err := f.require(question{Text: "The workspace " + workspace + " will be resumed.", Warnings: []string{warning}, Yes: "Resume it"}); err != nil {
			return notice{}, err
		}
	}

	if _, err := s.Outbox.UnparkWorkspace(ctx, workspace); err != nil {
		return notice{}, err
	}
	return noticef("The workspace %s is not paused any more.", workspace).with(s.delayNotes(ctx, workspace)...), nil
}
