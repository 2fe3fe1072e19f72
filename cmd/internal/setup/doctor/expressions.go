package doctor

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/ruleflags"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// A pull is too slow for a hook if it takes more than slowPull, because gaff allows 400 ms. A trial ends after longestPull.
const (
	slowPull    = 300 * time.Millisecond
	longestPull = 2 * time.Second
)

// checkExpressions checks that a subscription's filter and template work, and that a pull is fast enough
// for a hook. It marks nothing as delivered.
func (d *diagnosis) checkExpressions(ctx context.Context, in *app.Internal, b app.BindingStatus) {
	change := "to see its rules: " + d.commandLine("subscribe", b.Subscription, "--as", b.Subscriber) + "; to change one, add --filter or --template"
	switch {
	case b.Broken != "":
		change = "set all of them again: " + d.commandLine("subscribe", b.Subscription, "--as", b.Subscriber, "--queue", b.Queue)
		d.bad("expressions", "the rules of "+b.Subscription+" cannot be used: "+b.Broken, cmp.Or(ruleflags.UpgradeAdvice(b.Broken), change))
		return
	case b.LastError != "":
		d.bad("expressions", "the filter of "+b.Subscription+" failed last with "+b.LastError, change+
			"; then, to replay the queue, including the items that it skipped: "+d.commandLine("seek", b.Subscription, "--as", b.Subscriber, "--to", "all"))
	}

	pulled, took, err := timePull(ctx, in, b)
	if took > slowPull { // a stall of the machine may be to blame
		pulled, took, err = timePull(ctx, in, b)
	}

	switch {
	case took >= longestPull, err == nil && took > slowPull:
		d.bad("expressions", fmt.Sprintf("a pull of %s by %s takes %d ms, and a hook may have 400", b.Subscription, b.Subscriber, took.Milliseconds()),
			"make the filter simpler, or let "+b.Subscriber+" pull more often")
	case err != nil:
		d.bad("expressions", "a pull of "+b.Subscription+" by "+b.Subscriber+" fails: "+err.Error(), change)
	}
	if err == nil {
		d.checkWaitingMail(ctx, in, b, change)
	}
	for _, skip := range pulled.Skipped {
		d.bad("expressions", "a pull skips "+skip.Subscription+": "+fmt.Sprint(skip.Reason), change)
	}
}

// timePull tries the pull of a hook, and returns how long it has taken.
func timePull(ctx context.Context, in *app.Internal, b app.BindingStatus) (app.Pulled, time.Duration, error) {
	begun := time.Now()
	ctx, cancel := context.WithTimeout(ctx, longestPull)
	defer cancel()

	pulled, err := in.Peek(ctx, app.Pull{Subscription: b.Subscription, Subscriber: b.Subscriber, MaxBytes: 9000}, io.Discard)
	return pulled, time.Since(begun), err
}

// waitingMailBytes is the size of the pull that checkWaitingMail tries. It covers many hooks.
const waitingMailBytes = 4 << 20

// checkWaitingMail reports a filter or template that fails on unread items, before a pull has passed them
// (PULL-15.15). change says how to change the rules.
func (d *diagnosis) checkWaitingMail(ctx context.Context, in *app.Internal, b app.BindingStatus, change string) {
	waiting, err := in.Preview(ctx, app.Pull{Subscription: b.Subscription, Subscriber: b.Subscriber, MaxBytes: waitingMailBytes})
	if err != nil || len(waiting.Plan.Batches) == 0 { // the smaller pull has shown what a hook would meet
		return
	}

	next := waiting.Plan.Batches[0]
	if failed := next.Status.Counts.Errors - b.Counts.Errors; failed > 0 {
		cause := domain.Escape(cmp.Or(next.Binding.LastError, next.Subscription.LastError))
		d.bad("expressions", fmt.Sprintf("the filter of %s fails on %s that %s has not read, which a pull would skip: %s",
			b.Subscription, humanize.Count(failed, "item"), b.Subscriber, cause), change)
	}
	for i, text := range next.Texts {
		if _, cause, hasFailed := strings.Cut(text, " (template error: "); hasFailed && next.Subscription.Rules.Template != "" {
			d.bad("expressions", fmt.Sprintf("the template of %s fails on item %d, which %s has not read: %s",
				b.Subscription, next.Items[i], b.Subscriber, strings.TrimSuffix(cause, ")")), change)
			return
		}
	}
}
