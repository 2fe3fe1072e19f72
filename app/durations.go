package app

import (
	"context"

	"github.com/tundish-go/tundish/domain/advice"
	"github.com/tundish-go/tundish/domain/inbox"
)

// checkDurations refuses a duration that looks like a Unix time (IN-3.2). It asks for the time only if one is long
// enough for that, because a server's clock may cost a round trip.
func (in *Inbox) checkDurations(ctx context.Context, durations ...advice.Duration) error {
	for _, d := range durations {
		if !d.MayBeUnixTime() {
			continue
		}
		now, err := in.learnNow(ctx)
		if err != nil {
			return err
		}
		if err := in.store.Caller.CheckDuration(d, now); err != nil {
			return err
		}
	}
	return nil
}

// checkRuleDurations is checkDurations for the rules of a subscription.
func (in *Inbox) checkRuleDurations(ctx context.Context, rules inbox.Rules) error {
	return in.checkDurations(ctx, advice.Duration{Flag: "lease", Seconds: rules.Lease}, advice.Duration{Flag: "every", Seconds: rules.Every})
}

// checkConsumerDurations is checkDurations for the settings of a consumer.
func (in *Inbox) checkConsumerDurations(ctx context.Context, c *Consumer) error {
	return in.checkDurations(ctx,
		advice.Duration{Flag: "lease", Seconds: wholeSeconds(c.Lease)},
		advice.Duration{Flag: "timeout", Seconds: wholeSeconds(c.Timeout)},
		advice.Duration{Flag: "delete-after", Seconds: wholeSeconds(c.DeleteAfter)})
}
