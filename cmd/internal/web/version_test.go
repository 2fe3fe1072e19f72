package web

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// jobWithAttempts is like jobs(1), but the subscription allows more attempts.
func (r *rig) jobWithAttempts(attempts int64) {
	r.Helper()
	night := inbox.DefaultRules("todo")
	night.Share, night.Consume, night.MaxAttempts, night.Limit = inbox.One, inbox.OnAck, attempts, 1
	r.subscribe("night", "worker", night)
	r.publish("todo", "", `"task 1"`)
}

func (r *rig) runAndFail(job int64, reason string) {
	r.Helper()
	r.pull("night", "worker")
	r.fail(job, reason)
}

// unpark revives a dead letter of the subscription night, as a terminal would.
func (r *rig) unpark(job int64) {
	r.Helper()
	_, err := r.inbox.Unpark(r.Context(), app.Unpark{Items: []int64{job}, Subscription: "night"})
	r.must(err)
}

// stateOf returns the state of a job in the subscription night, or "gone".
func (r *rig) stateOf(id int64) string {
	r.Helper()
	job, err := r.inbox.Job(r.Context(), id)
	if domain.CodeOf(err) == domain.NotFound {
		return "gone"
	}
	r.must(err)
	return string(job.State("night"))
}

func (r *rig) wantState(job int64, want string) {
	r.Helper()
	if got := r.stateOf(job); got != want {
		r.Fatalf("job %d is %s, want %s", job, got, want)
	}
}

// resend puts a prompt of the session ses in web back in line, as a terminal would.
func (r *rig) resend(id string) {
	r.Helper()
	result, err := r.prompt.RetryWith(r.Context(), "web", "ses", id, outbox.RetryOptions{Resend: true})
	if err != nil || result != outbox.RetryUpdated {
		r.Fatal(result, err)
	}
}

// sendInDoubt stores the next send of a prompt, whose outcome no verifier can find out.
func (r *rig) sendInDoubt(id string) {
	r.Helper()
	r.changePrompt("web", "ses", id, func(e *outbox.Entry) {
		e.AttemptNo++
		e.Status, e.Reason, e.Unknown, e.LastError, e.LastAttemptAt = outbox.StatusError, "unverifiable", true, "timeout", r.clock.Now()
	})
}

// failForGood stores that the last send of a prompt has certainly failed.
func (r *rig) failForGood(id string) {
	r.Helper()
	r.changePrompt("web", "ses", id, func(e *outbox.Entry) {
		e.Attempts += e.AttemptNo - e.FailedNo
		e.Status, e.Reason, e.Unknown, e.LastError, e.FailedNo = outbox.StatusError, "failed too often", false, "the receiver does not have it", e.AttemptNo
	})
}

// Rules: WEB-3.9, JOB-7.6
func TestCancelSparesAJobThatHasRunMeanwhile(t *testing.T) {
	for attempts, state := range map[int64]string{1: "dead", 2: "retrying"} {
		r := newRig(t)
		r.jobWithAttempts(attempts)
		question := r.click(r.get("/queue?name=todo"), "Cancel")

		r.runAndFail(1, "the disk is full")
		question = r.click(question, "Cancel the job")
		r.wantState(1, state)
		inOrder(t, question, "Nothing was done", "“"+state+"”", "attempt 1", "the disk is full", "will be deleted for good")
		inOrder(t, r.click(question, "Cancel the job"), "was cancelled")
	}
}

// Rules: WEB-3.9
func TestQuestionShowsAChangeThatTheButtonHadMissed(t *testing.T) {
	r := newRig(t)
	r.jobs(1)
	page := r.get("/queue?name=todo")
	r.runAndFail(1, "the disk is full")
	inOrder(t, r.click(page, "Cancel"), "“dead”", "the disk is full", "will be deleted for good")
}

// Rules: WEB-3.9
func TestJobThatKeepsFailingCanBeCancelled(t *testing.T) {
	r := newRig(t)
	r.jobWithAttempts(5)
	r.runAndFail(1, "first")
	question := r.click(r.get("/queue?name=todo"), "Cancel")

	r.runAndFail(1, "second")
	r.pull("night", "worker")
	r.clock.at.Add(24 * 60 * 60) // its lease ends
	inOrder(t, r.click(question, "Cancel the job"), "was cancelled", "job 1 had used 3 attempts in night")
}

// Rules: JOB-7.1, WEB-3.10
func TestResultOfACancelNamesTheAttemptThatTheUserHasMissed(t *testing.T) {
	r := newRig(t)
	r.jobWithAttempts(5)
	r.runAndFail(1, "first")
	question := r.click(r.get("/queue?name=todo"), "Cancel")

	r.runAndFail(1, "half were charged")
	result := r.click(question, "Cancel the job")
	inOrder(t, result, "was cancelled", "job 1 had used 2 attempts in night, and its last error was “half were charged”")
	lacks(t, result, "data-passing")
}

// Rules: WEB-3.9, ASK-2.2
func TestCancelSaysThatAnInterruptedJobHadBegun(t *testing.T) {
	r := newRig(t)
	r.jobs(1)
	question := r.click(r.get("/queue?name=todo"), "Cancel")

	ctx, shutDown := context.WithCancel(t.Context())
	defer shutDown()
	worker := app.Consumer{Subscription: "night", Queue: "todo", Drain: 10 * time.Millisecond, Log: slog.New(slog.DiscardHandler)}
	r.must(r.inbox.Consume(ctx, worker, func(ctx context.Context, _ app.Delivery) error {
		shutDown()
		<-ctx.Done()
		return ctx.Err()
	}))
	question = r.click(question, "Cancel the job")
	inOrder(t, question, "Nothing was done", "A worker had already begun it")
	inOrder(t, r.click(question, "Cancel the job"), "was cancelled", "job 1 had already begun in night")
}

// Rules: WEB-3.1
func TestExpiredDeadLetterCannotBeDeliveredAgain(t *testing.T) {
	r := newRig(t)
	r.jobs(0)
	_, err := r.inbox.Publish(t.Context(), app.Message{Queue: "todo", Payload: []byte("1"), Expires: inbox.When{At: noon + 60}})
	r.must(err)
	r.runAndFail(1, "first")
	inOrder(t, r.get("/item?id=1"), "Deliver again")

	r.clock.at.Add(61)
	for _, path := range []string{"/item?id=1", "/queue?name=todo", "/"} {
		lacks(t, r.get(path), "Deliver again", "Give back")
	}
}

// Rules: WEB-1.8
func TestLostLeaseIsNotCalledGivenBack(t *testing.T) {
	r := newRig(t)
	r.jobWithAttempts(2)
	r.pull("night", "worker")
	r.clock.at.Add(24 * 60 * 60)
	inOrder(t, r.get("/item?id=1"), "attempt 1 lost its lease")
	lacks(t, r.get("/item?id=1"), "given back")
}

// A job that retries without a delay is nearly always running, and never in the same attempt for long.
//
// Rules: WEB-3.9, JOB-7.6
func TestJobThatRetriesAtOnceCanBeCancelled(t *testing.T) {
	for shown, warning := range map[string]string{"retrying": "Another attempt may begin", "running": "worker has begun job 1"} {
		t.Run(shown, func(t *testing.T) {
			r := newRig(t)
			r.jobWithAttempts(5)
			r.runAndFail(1, "first")
			question := r.click(r.get("/queue?name=todo"), "Cancel")
			r.pull("night", "worker")
			if shown == "running" {
				question = r.click(r.get("/queue?name=todo"), "Cancel")
			}

			r.fail(1, "second")
			r.pull("night", "worker")
			inOrder(t, r.click(question, "Cancel the job"), "was cancelled", "worker has begun job 1")
			inOrder(t, question, "“"+shown+"”", warning)
		})
	}
}

// Rules: WEB-3.9
func TestCancelSparesADeadLetterThatWasRevived(t *testing.T) {
	r := newRig(t)
	r.jobs(1)
	r.runAndFail(1, "first")
	question := r.click(r.get("/"), "Cancel")

	r.unpark(1)
	question = r.click(question, "Cancel the job")
	r.wantState(1, "retrying")
	inOrder(t, question, "Nothing was done", "with all of its attempts left", "Cancel the job")
	lacks(t, question, "first")
}

// Rules: WEB-3.9, WEB-3.11
func TestSecondRunOfAJobIsNotStoppedWithoutANewQuestion(t *testing.T) {
	deaths := map[string]func(*rig){
		"an error":     func(r *rig) { r.fail(1, "the disk is full") },
		"no reason":    func(r *rig) { r.fail(1, "") },
		"a lost lease": func(r *rig) { r.clock.at.Add(24 * 60 * 60) },
	}
	for _, action := range []struct{ button, yes, result string }{{"Ack", "Mark it as done", "done"}, {"Give back", "Give it back", "dead"}} {
		for name, die := range deaths {
			t.Run(action.button+" after "+name, func(t *testing.T) {
				r := newRig(t)
				r.jobs(1)
				r.pull("night", "worker")
				question := r.click(r.get("/item?id=1"), action.button)

				die(r)
				r.unpark(1)
				r.pull("night", "worker")
				question = r.click(question, action.yes)
				r.wantState(1, "running")
				inOrder(t, question, "Nothing was done", "“running”", "started afresh", "worker is running it now")
				r.click(question, action.yes)
				r.wantState(1, action.result)
			})
		}
	}
}

// Rules: WEB-3.9
func TestDeliverAgainReachesOnlyTheDeathThatWasShown(t *testing.T) {
	for _, path := range []string{"/", "/queue?name=todo", "/item?id=1"} {
		r := newRig(t)
		r.jobs(1)
		r.runAndFail(1, "first")
		page := r.get(path)

		r.unpark(1)
		inOrder(t, r.click(page, "Deliver again"), "nothing was changed", "“retrying”")
		r.runAndFail(1, "second")
		question := r.click(page, "Deliver again")
		r.wantState(1, "dead")
		inOrder(t, question, "Nothing was done", "“dead”", "second", "will be delivered again")
		inOrder(t, r.click(question, "Deliver it again"), "waits for a worker again")
	}
}

// Rules: WEB-3.9
func TestNewQuestionSaysWhatHasBecomeOfAPrompt(t *testing.T) {
	r := newRig(t)
	r.stopped("web", "ses", "run the tests")
	id := r.prompts[0]
	r.changePrompt("web", "ses", id, func(e *outbox.Entry) { e.Attempts = 0 })
	question := r.click(r.get("/outbox"), "Send again")
	inOrder(t, question, "it may be there twice")

	r.resend(id)
	inOrder(t, r.click(question, "Send it again"), "is no longer in error")
	r.sendInDoubt(id)
	question = r.click(question, "Send it again")
	inOrder(t, question, "Nothing was done", "“may have arrived”", "Its last send, number 2, began", "timeout", "has already been sent again")

	r.failForGood(id)
	question = r.click(question, "Send it again")
	inOrder(t, question, "Nothing was done", "“failed”", "the receiver does not have it", "will be sent again")
	lacks(t, question, "obody knows")
	inOrder(t, r.click(question, "Send it again"), "waits to be sent again")
}

// Rules: WEB-3.3, WEB-3.9
func TestDeleteSaysThatAPromptMayHaveArrivedMeanwhile(t *testing.T) {
	r := newRig(t)
	entry, err := r.prompt.Accept(t.Context(), "web", "ses", "", "", "run the tests", nil)
	r.must(err)
	question := r.click(r.get("/outbox"), "Delete")
	lacks(t, question, "obody knows")

	r.changePrompt("web", "ses", entry.ID, func(e *outbox.Entry) {
		e.Status, e.Unknown, e.AttemptNo, e.LastAttemptAt = outbox.StatusVerifying, true, 1, r.clock.Now()
	})
	inOrder(t, r.click(question, "Delete it"), "Nothing was done", "will be deleted for good", "Nobody knows whether this prompt arrived")
}

// Rules: WEB-3.9, WEB-3.12
func TestCheckAgainNeverSendsWithoutAQuestion(t *testing.T) {
	r := newRig(t)
	r.unverifiable("web", "ses", "run the tests")
	page := r.get("/outbox")

	r.changePrompt("web", "ses", r.prompts[0], func(e *outbox.Entry) { e.Reason = "no verifier" })
	question := r.click(page, "Check again")
	inOrder(t, question, "Nothing was done", "no verifier", "it may be there twice")
	inOrder(t, r.click(question, "Send it again"), "waits to be sent again")
}
