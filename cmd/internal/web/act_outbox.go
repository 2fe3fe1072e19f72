package web

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/cmd/internal/domain/prompts"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/confirm"
	rules "github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/ports/storage"
)

// readPrompt returns the prompt that a form names. If that has left the outbox, the error says what has become of it.
func (s *server) readPrompt(ctx context.Context, f form) (found service.DiagnosedPrompt, _ error) {
	lane := storage.EntryQuery{Workspace: f.Get("workspace"), Session: f.Get("session")}
	_, err := s.OutboxView().Walk(ctx, lane, func(prompt service.DiagnosedPrompt) {
		if prompt.ID == f.Get("id") {
			found = prompt
		}
	})
	if err == nil && found.ID == "" {
		err = s.newGonePromptError(ctx, f)
	}
	return found, err
}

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

// promptQuestion returns a question about a prompt, below its present state (WEB-3.3).
func (s *server) promptQuestion(prompt service.DiagnosedPrompt, fate, yes string, warnings ...string) question {
	e := prompt.Entry
	state := fmt.Sprintf("The prompt's state is “%s”.", prompt.State.Word())
	if !e.LastAttemptAt.IsZero() {
		state += fmt.Sprintf(" Its last send, number %d, began %s.", e.AttemptNo, humanize.Distance(e.LastAttemptAt.Unix(), s.Now().Unix()))
	}

	q := question{Present: []string{state}, version: confirm.OfPrompt(e), Text: namePrompt(e) + " " + fate + ".", Quote: e.Text, Warnings: warnings, Yes: yes}
	if cause := prompt.ShortCause(); cause != "" {
		q.Present = append(q.Present, "Cause: "+cause)
	}
	return q
}

// actOnPrompt is [form.actOnSeen] for the prompt that a form names. Both functions get a recent reading of that prompt.
func (s *server) actOnPrompt(
	ctx context.Context, f form, act func(outbox.SeenEntry, service.DiagnosedPrompt) (notice, error), newQuestion func(service.DiagnosedPrompt) (question, error),
) (notice, error) {
	defer s.ForgetSurvey()
	return f.actOnSeen(func(seen confirm.Version) (notice, error) {
		prompt, err := s.readPrompt(ctx, f)
		if err != nil {
			return notice{}, err
		}
		return act(outbox.SeenEntry{Lane: prompt.Lane(), ID: prompt.ID, Version: seen}, prompt)
	}, func() (question, error) {
		prompt, err := s.readPrompt(ctx, f)
		if err != nil {
			return question{}, err
		}
		return newQuestion(prompt)
	})
}

// askAfterBusy returns the question of an action that found its prompt busy. That passes by itself, so the user may
// repeat the action with one click (WEB-3.9).
func askAfterBusy(f form, q question) error {
	q.Refusal = "Nothing was done, because the prompt was being sent or checked just then. Try again in a moment."
	return f.ask(q)
}

// retry gives a prompt in error back to the worker, who first checks one that may have arrived. If the form has the field
// "resend", the prompt is sent again without a check.
func (s *server) retry(ctx context.Context, f form) (notice, error) {
	act := func(seen outbox.SeenEntry, prompt service.DiagnosedPrompt) (notice, error) {
		e := prompt.Entry
		result, err := seen.Retry(ctx, s.Outbox, outbox.RetryOptions{Resend: f.Has("resend")})
		switch {
		case errors.Is(err, outbox.ErrFateUnknown): // the page offered a check, but the worker has since lost its verifier
			return notice{}, confirm.ErrChanged
		case err != nil:
			return notice{}, err
		case result == outbox.RetryBusy:
			return notice{}, askAfterBusy(f, s.retryQuestion(f, prompt))
		case result != outbox.RetryUpdated:
			return notice{}, confirm.ErrChanged
		case s.isCheckedFirst(f, e):
			return noticef("%s waits to be checked again. If the verifier finds it absent, it is sent.", namePrompt(e)).with(s.delayNotes(ctx, e.WorkspaceID)...), nil
		}
		return noticef("%s waits to be sent again.", namePrompt(e)).with(s.delayNotes(ctx, e.WorkspaceID)...), nil
	}

	return s.actOnPrompt(ctx, f, act, func(prompt service.DiagnosedPrompt) (question, error) {
		e := prompt.Entry
		if e.Status != outbox.StatusError {
			return question{}, newPromptError(f, fmt.Sprintf("is no longer in error, and its state is now “%s”", prompt.State.Word()))
		}
		if e.Unknown && e.Reason == rules.ReasonNoVerifier {
			f.Set("resend", "yes") // nothing can check it
		}
		return s.retryQuestion(f, prompt), nil
	})
}

// isCheckedFirst reports whether a form's retry asks the verifier before it sends a prompt.
func (s *server) isCheckedFirst(f form, e outbox.Entry) bool {
	return e.Unknown && !f.Has("resend") && !s.isIdempotent(e.WorkspaceID)
}

func (s *server) retryQuestion(f form, prompt service.DiagnosedPrompt) question {
	e := prompt.Entry
	if s.isCheckedFirst(f, e) {
		return s.promptQuestion(prompt, "will be checked again, and sent if the verifier finds it absent", "Check it again")
	}

	q := s.promptQuestion(prompt, "will be sent again", "Send it again")
	wasSentAgain := e.FailedNo > e.Attempts // a retry resets only the second count
	switch {
	case !e.Unknown:
	case s.isIdempotent(e.WorkspaceID):
		q.Warnings = []string{"Nobody knows whether this prompt arrived. Its route is idempotent, so the receiver should ignore a second copy."}
	case wasSentAgain:
		q.Warnings = []string{"This prompt has already been sent again, and nobody knows whether that copy arrived. Look at the session first: another send may add one more copy."}
	default:
		q.Warnings = []string{"Nobody knows whether this prompt arrived. Look at the session first: if you send it again, it may be there twice."}
	}
	return q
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
	act := func(seen outbox.SeenEntry, prompt service.DiagnosedPrompt) (notice, error) {
		switch result, err := seen.Dismiss(ctx, s.Outbox); {
		case err != nil:
			return notice{}, err
		case result == outbox.DismissBusy:
			return notice{}, askAfterBusy(f, s.dismissQuestion(prompt))
		case result == outbox.DismissNotFound:
			return notice{}, confirm.ErrChanged
		}
		return noticef("%s was deleted.", namePrompt(prompt.Entry)), nil
	}
	return s.actOnPrompt(ctx, f, act, func(prompt service.DiagnosedPrompt) (question, error) { return s.dismissQuestion(prompt), nil })
}

func (s *server) dismissQuestion(prompt service.DiagnosedPrompt) question {
	q := s.promptQuestion(prompt, "will be deleted for good", "Delete it")
	if prompt.Status == outbox.StatusPending {
		q.Warnings = append(q.Warnings, "It waits to be sent.")
	}
	if prompt.Unknown || prompt.Stage() == outbox.StatusVerifying {
		q.Warnings = append(q.Warnings, "Nobody knows whether this prompt arrived. If it did, deleting it does not take it back.")
	}
	return q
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
