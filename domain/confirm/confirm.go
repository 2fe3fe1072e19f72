// Package confirm detects whether a job or a prompt has changed since a user saw it and chose an action for it
// (WEB-3.9). A front end keeps the [Version] of what it displays, and the transaction that performs the action calls
// [Version.Check].
//
// This package is not covered by the guides and may change in any release.
package confirm

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/jobs"
	"github.com/tundish-go/tundish/domain/outbox"
)

// Version identifies how far a job or a prompt has progressed. It is never empty and can be compared only for equality.
type Version string

// ErrChanged reports that an action was rejected because its target no longer has the version that the user saw.
var ErrChanged error = &domain.Error{
	Code: domain.Claimed, Text: "nothing was done, because the job or prompt has changed since it was shown", Remedy: "look at it again",
}

// Check returns [ErrChanged] unless the target's current version is the one that the user saw.
func (seen Version) Check(present Version) error {
	if seen != present {
		return ErrChanged
	}
	return nil
}

// progress is how far a prompt has got, or a job in one subscription. It leaves out what changes without any
// consequence for a decision, such as the end of a lease or the result of an inconclusive check.
type progress struct {
	subject    string
	state      string
	isRetrying bool   // it waits for another attempt, which it gets without the user
	round      int64  // it grows when the subject starts afresh, as a retried dead letter does
	attempt    string // identifies the latest attempt of the round
}

// versionOf returns the version of a target with one or more parts. Further attempts do not change the version of
// something that is retrying, because otherwise the user might never be quick enough to stop it.
func versionOf(parts ...progress) Version {
	hash := sha256.New()
	for _, part := range parts {
		if part.isRetrying {
			part.attempt = ""
		}
		_, _ = fmt.Fprintf(hash, "%q %q %t %d %q\n", part.subject, part.state, part.isRetrying, part.round, part.attempt) // a hash never fails
	}
	return Version(fmt.Sprintf("%x", hash.Sum(nil)[:8]))
}

// OfJob returns the version of a job in the subscriptions that an action affects. The result depends on the order of
// the deliveries.
func OfJob(deliveries ...jobs.Delivery) Version {
	parts := make([]progress, len(deliveries))
	for i, d := range deliveries {
		parts[i] = progress{
			subject:    d.Subscription,
			state:      string(d.State),
			isRetrying: d.State == jobs.Retrying,
			round:      d.Round,
			attempt:    fmt.Sprintf("%d by %s after %d failures", d.Attempts, d.Owner, d.Failures), // a postponed attempt keeps its number
		}
	}
	return versionOf(parts...)
}

// OfJobToCancel is like [OfJob], but for a cancellation, which ends the whole job rather than one attempt. A job that
// is running again after a failure is treated as still retrying, because a job that retries without a delay is almost
// never seen between attempts.
func OfJobToCancel(deliveries ...jobs.Delivery) Version {
	deliveries = slices.Clone(deliveries)
	for i, d := range deliveries {
		if d.State == jobs.Running && (d.Attempts > 1 || d.Failures > 0) {
			deliveries[i].State = jobs.Retrying
		}
	}
	return OfJob(deliveries...)
}

// OfPrompt returns the version of a prompt. Pausing its workspace does not change it.
func OfPrompt(e outbox.Entry) Version {
	state := e.Stage()
	if e.Unknown {
		state += " in doubt"
	}
	hasFailed := e.Attempts > 0 || e.TransientFails > 0
	sendsBeforeLastRetry := e.FailedNo - e.Attempts

	return versionOf(progress{
		subject:    e.ID,
		state:      state,
		isRetrying: state == outbox.StatusPending && hasFailed,
		round:      int64(sendsBeforeLastRetry),
		attempt:    fmt.Sprintf("%d at %d", e.AttemptNo, e.LastAttemptAt.UnixMilli()),
	})
}
