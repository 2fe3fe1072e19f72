package forge

import "github.com/tundish-go/tundish/internal/domain/stalebuild"

// WithdrawsFixed reports whether a subscription's jq filter has the marker for skipping build
// failures that a later webhook has made stale. The marker is a binding of the variable $withdraw,
// which does not change the filter's result. The ready-made subscriptions for builds contain it
// (REC-5).
func WithdrawsFixed(filter string) bool { return stalebuild.WithdrawsFixed(filter) }

// Webhook holds the facts about a build or a push from a GitHub or GitLab event.
type Webhook struct{ facts stalebuild.Webhook }

// Overtakes reports whether the webhook w makes an earlier webhook about a failed build stale. That
// is so if the build has passed or is running again, or if the branch has a new head. Builds are
// compared by their ids and not by their order of arrival, because the build of an older commit can
// end last.
func (w Webhook) Overtakes(failure Webhook) bool { return w.facts.Overtakes(failure.facts) }

// ParseWebhook reads a workflow run, check run, commit status, pipeline or push. For any other
// payload, it returns a Webhook for which [Webhook.Overtakes] is always false, as the receiver and
// as the argument.
func ParseWebhook(payload []byte) Webhook { return Webhook{stalebuild.ParseWebhook(payload)} }
