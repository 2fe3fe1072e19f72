package inboxcmd

import (
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// screenForm formats a pull's output for a person. It puts each fact of a status line into words, because an
// agent's shell may have a terminal too (VIEW-14). It runs under the write lock, and follow compares its results, so
// it reads neither the database nor the clock.
type screenForm struct {
	size        cli.Size
	commandLine func(words ...string) string
	isPeek      bool
}

func newScreenForm(env *cli.Env, isPeek bool) screenForm {
	return screenForm{size: env.ScreenSize(), commandLine: env.CommandLine, isPeek: isPeek}
}

func (f screenForm) render(plan inbox.Plan) ([]byte, error) {
	var out strings.Builder
	say := func(sentences ...string) {
		for _, sentence := range sentences {
			out.WriteString(f.size.NoteText(domain.Escape(sentence)))
		}
	}
	for _, batch := range plan.Batches {
		if !batch.Printed {
			continue
		}

		if len(batch.Texts) > 0 {
			say(f.heading(batch.Status))
		}
		for _, text := range batch.Texts {
			out.WriteString(escapeForgedNotes(text) + "\n")
		}

		say(retrySentences(batch)...)
		say(f.ackSentences(batch)...)
		say(f.counterSentences(batch)...)
	}
	return []byte(out.String()), nil
}

func (f screenForm) heading(status inbox.Status) string {
	heading := humanize.Count(status.Delivered, "item") + " for " + status.Subscriber + " from " + status.Subscription
	switch {
	case f.isPeek:
		return heading + ", left for the next pull"
	case status.Lease > 0:
		return heading + ", leased for " + exactSpan(status.Lease)
	}
	return heading
}

// exactSpan is [humanize.Span] without rounding.
func exactSpan(seconds int64) string {
	switch {
	case seconds%3600 == 0:
		return humanize.Count(seconds/3600, "hour")
	case seconds%60 == 0:
		return humanize.Count(seconds/60, "minute")
	}
	return humanize.Count(seconds, "second")
}

func retrySentences(batch inbox.Batch) (sentences []string) {
	for _, lease := range batch.Leases {
		if lease.Attempts > 1 {
			sentences = append(sentences,
				fmt.Sprintf("item %d is a retry: attempt %d of %d", lease.Item, lease.Attempts, batch.Subscription.Rules.MaxAttempts))
		}
	}
	return sentences
}

// ackSentences names the command that finishes the delivered items, if they need one.
func (f screenForm) ackSentences(batch inbox.Batch) []string {
	if f.isPeek || len(batch.Items) == 0 || batch.Subscription.Rules.Consume != inbox.OnAck {
		return nil
	}

	words := []string{"ack"}
	for _, item := range batch.Items {
		words = append(words, number(item))
	}
	command := f.commandLine(append(words, "--subscription", batch.Status.Subscription, "--as", batch.Status.Subscriber)...)

	count := batch.Status.Delivered
	if batch.Status.Lease > 0 {
		return []string{"when " + agree(count, "it is", "they are") + " done, run " + command}
	}
	return []string{"to take responsibility for " + agree(count, "it", "them") + ", run " + command}
}

// counterSentences explains the counters that are not zero, each with what to do about it.
func (f screenForm) counterSentences(batch inbox.Batch) (sentences []string) {
	status, queue := batch.Status, batch.Subscription.Rules.Queue
	name := status.Subscription
	add := func(format string, args ...any) { sentences = append(sentences, fmt.Sprintf(format, args...)) }

	if n := status.Unacked; n > 0 {
		add("%s of %s %s not acked; to see %s, run %s", humanize.Count(n, "earlier item"), name, agree(n, "is", "are"),
			agree(n, "it", "them"), f.commandLine("list", queue, "--unacked", "--subscription", name))
	}
	if n := status.Counts.Parked; n > 0 { // it includes jobs that were unparked, acked or canceled since (PULL-7.1)
		add("%s of %s failed on every attempt earlier; to see whether %s still dead, run %s", humanize.Count(n, "job"), name,
			agree(n, "it is", "they are"), f.commandLine("list", queue, "--dead", "--subscription", name))
	}
	if n := status.Counts.Errors; n > 0 {
		add("%s skipped %s on which its filter failed; to see why, run %s", name, humanize.Count(n, "item"),
			f.commandLine("subscribe", name, "--dry-run"))
	}
	if n := status.Counts.Dropped; n > 0 {
		add("%s of %s expired or %s dropped unread; pull more often, or to see the queue's limits, run %s",
			humanize.Count(n, "item"), name, agree(n, "was", "were"), f.commandLine("retention", queue))
	}
	if status.More {
		add("more items of %s may be waiting; %s", name, f.moreAdvice())
	}
	return sentences
}

func (f screenForm) moreAdvice() string {
	if f.isPeek {
		return "a higher --max-bytes may show them"
	}
	return "the next pull gets them"
}

// nothingToDeliver is what a screen shows after a pull without items. Items may still be leased, paused or not yet due.
func nothingToDeliver(request app.Pull) string {
	if request.Due {
		return "there is nothing to deliver to " + request.Subscriber + " now"
	}
	return request.Subscription + " has nothing to deliver to " + request.Subscriber + " now"
}

// agree returns the form of a word that goes with a count.
func agree(count int64, singular, plural string) string {
	if count == 1 {
		return singular
	}
	return plural
}

// escapeForgedNotes puts a backslash before each line of an item that begins like one of our sentences (PULL-16).
func escapeForgedNotes(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if strings.HasPrefix(strings.ToLower(strings.TrimSpace(line)), "tundish:") {
			lines[i] = `\` + line
		}
	}
	return strings.Join(lines, "\n")
}
