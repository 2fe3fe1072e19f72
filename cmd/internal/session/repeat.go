package session

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/jobs"
)

// repeat is saved mail as one hook or wake-up prints it again, whatever the cause. The zero value is none.
type repeat struct {
	mail      receipts.Mail
	text      string
	printedAt time.Time // set by claimRepeat
}

// newRepeat takes as much of the due mail as fits into maxBytes, the oldest first. The rest waits for the next hook.
func (r *Registry) newRepeat(s *Record, due receipts.Mail, program string, maxBytes int) (again repeat) {
	for i := range due {
		text := r.textOfRepeat(s, due[:i+1], program)
		if len(text) > maxBytes {
			if i == 0 {
				again = repeat{mail: due[:1], text: cutRepeat(text, program, maxBytes)}
			}
			break
		}
		again = repeat{mail: due[:i+1], text: text}
	}
	return again
}

// textOfRepeat returns some saved mail after the notes that say why it comes again. The note on jobs is last.
func (r *Registry) textOfRepeat(s *Record, mail receipts.Mail, program string) (text string) {
	lastNote := ""
	for _, one := range mail {
		if note := host.RepeatNote(one.Cause); note != lastNote {
			text += note
			lastNote = note
		}
		text += one.Text
	}
	return text + r.noteOnJobs(s, mail, program)
}

// cutRepeat shortens a delivery that has fitted into a hook before. Each one leaves room for its note, so this is
// needed only for the mail of an earlier release, or for a hook with a smaller --max-bytes.
func cutRepeat(text, program string, maxBytes int) string {
	end := "…\nThe rest does not fit. To read an item: " + cmp.Or(program, inbox.Program) + " show ID\n"
	return domain.Truncate(text, max(0, maxBytes-len(end))) + end
}

// noteOnJobs returns what replaces the deliveries about jobs in some mail: the jobs that the session holds now, and
// those that it has lost and not got back (JOB-3.6).
func (r *Registry) noteOnJobs(s *Record, mail receipts.Mail, program string) string {
	aboutJobs := mail.Where(func(one receipts.Delivery) bool { return one.IsAboutJobs })
	if len(aboutJobs) == 0 {
		return ""
	}

	worker := jobs.Worker{Held: r.Records.Worker(s).Held}
	for _, one := range aboutJobs {
		for _, gone := range one.GoneJobs {
			isBack := slices.ContainsFunc(worker.Held, func(job jobs.Job) bool { return job.ID == gone.ID })
			if !isBack && !slices.Contains(worker.Gone, gone) {
				worker.Gone = append(worker.Gone, gone)
			}
		}
	}
	return jobNote{worker: worker, occasion: jobs.AfterBreak, name: s.Name, program: program}.text()
}

// claimRepeat records that a repeat is about to be printed. Its mail stays saved, because the host may lose it again. It
// returns the zero value if another hook of the session has been faster. If the repeat is not printed after all, the
// caller must call releaseRepeat.
func (r *Registry) claimRepeat(ctx context.Context, s *Record, again repeat, printing receipts.Printing) (claimed repeat) {
	if len(again.mail) == 0 {
		return repeat{}
	}
	printing.Beginning = host.BeginningOf(again.text)
	again.printedAt = printing.At

	claimed = again // also if it cannot be recorded
	r.editSavedMail(ctx, s, func(mail receipts.Mail) receipts.Mail {
		if len(again.mail.Where(mail.Has)) < len(again.mail) {
			claimed = repeat{}
			return mail
		}
		return mail.Edit(func(one *receipts.Delivery) {
			if again.mail.Has(*one) {
				*one = one.Repeated(printing)
			}
		})
	})
	return claimed
}

// releaseRepeat makes the mail of a claimed repeat due again.
func (r *Registry) releaseRepeat(ctx context.Context, s *Record, claimed repeat) {
	if len(claimed.mail) == 0 {
		return
	}
	r.editSavedMail(context.WithoutCancel(ctx), s, func(mail receipts.Mail) receipts.Mail {
		others := mail.Where(func(one receipts.Delivery) bool { return !one.At.Equal(claimed.printedAt) })
		return slices.Concat(claimed.mail, others)
	})
}

// leavesRoom reports whether new mail may follow the repeat in an output of maxBytes. Otherwise it waits for the next hook.
func (again repeat) leavesRoom(maxBytes int) bool { return len(again.text) <= maxBytes/2 }

// pullAfterRepeat prints the mail that is due to be repeated, and then new mail, in a hook.
func (r *Registry) pullAfterRepeat(ctx context.Context, in *app.Inbox, d *Delivery, s *Record, greeting string) (pulled app.Pulled, err error) {
	room := d.Pull.MaxBytes - len(d.jobNote.text())
	if first := r.newRepeat(s, d.due[:1], d.Pull.Program, room); len(greeting+first.text) > room {
		return pulled, d.writeText(greeting, "") // the next hook has no greeting
	}

	room -= len(greeting)
	again := r.claimRepeat(ctx, s, r.newRepeat(s, d.due, d.Pull.Program, room), d.printing(s))
	if again.leavesRoom(room) {
		pulled, err = r.pull(ctx, in, d, s, greeting+again.text)
	} else {
		err = d.writeText(greeting, again.text)
	}
	if err != nil {
		r.releaseRepeat(ctx, s, again)
		return pulled, err
	}

	d.hasRepeated = again.text != ""
	r.recordRepeat(s, again.mail, d.occasion())
	return pulled, nil
}

// giveUpExhausted gives up the due mail that has been repeated too often, and returns the rest.
func (r *Registry) giveUpExhausted(ctx context.Context, in *app.Inbox, h *Hook, s *Record, due receipts.Mail) (rest receipts.Mail) {
	for _, one := range due {
		if one.IsExhausted() {
			r.giveUp(ctx, in, h, s, one)
		} else {
			rest = append(rest, one)
		}
	}
	return rest
}

// giveUp ends the repeats of a delivery, and passes it to the user (RCPT-4.4). If that fails, the delivery stays saved
// for another try.
func (r *Registry) giveUp(ctx context.Context, in *app.Inbox, h *Hook, s *Record, lost receipts.Delivery) {
	if person := cmp.Or(h.NotifiedName, r.Person()); person != "" && !lost.IsAboutJobs { // a job's lease runs out by itself
		id := "lost " + strconv.FormatInt(lost.At.UnixNano(), 10) + " " + domain.Truncate(fmt.Sprint(lost.Items), 40) // a hook and the waiter may both be here
		if _, err := TellUser(ctx, in, person, textOfLoss(h.Host, s, lost), id); err != nil {
			r.Records.RecordEvent(errorEvent(s.Name, "hook", err))
			return
		}
	}

	r.editSavedMail(ctx, s, func(mail receipts.Mail) receipts.Mail {
		return mail.Where(func(one receipts.Delivery) bool { return !receipts.Mail{lost}.Has(one) })
	})
	r.Records.RecordEvent(history.Event{Kind: history.GivenUp, Agent: s.Name, Items: lost.Items, Cause: string(lost.Cause)})
	if lost.DiscreditsTranscript() {
		_ = r.Edit(ctx, s, func(s *Record) error { s.GreetingAt = receipts.NoGreeting; return nil }) // on failure, the next loss tries again
	}
}

// textOfLoss returns the message that passes lost mail to the user. Listings show its beginning, so the first line of the
// mail, which is always the same, is left out.
func textOfLoss(agentHost host.Host, s *Record, lost receipts.Delivery) string {
	_, items, _ := strings.Cut(lost.Text, "\n")
	return fmt.Sprintf("Please pass this on to %s, which has not received it:\n\n%s\n%s has lost it %d times.", s.Name, items, agentHost.Title, 1+lost.Losses)
}

// TellUser sends a person a message, which status shows and the notifier announces. It has no sender, because nobody
// would read a reply. dedupe is as in [app.Message].
func TellUser(ctx context.Context, in *app.Inbox, person, text, dedupe string) (app.Published, error) {
	mailbox, err := inbox.Mailbox(person)
	if err != nil {
		return app.Published{}, err
	}
	if err := in.OpenMailbox(ctx, person); err != nil { // otherwise the user could not ack the message
		return app.Published{}, err
	}
	return in.Publish(ctx, app.Message{Queue: mailbox, Payload: []byte(domain.JSON(text)), Dedupe: dedupe})
}
