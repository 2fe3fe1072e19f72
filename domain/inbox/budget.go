package inbox

// Budget is the output space that a [Planner] may fill.
//
// A hook adds its own text around a plan's output, such as the commands that ack the items. The size of that overhead
// depends on the plan, so a plan that turns out to be too long is recomputed with a smaller budget (HOOK-8.2).
type Budget struct {
	MaxBytes int
	Only     string // if set, the only subscription that may produce output
}

// minBudgetStep is the least by which a budget shrinks, so that few plans are needed.
const minBudgetStep = 256

// Covers reports whether the budget allows a subscription to produce output.
func (b Budget) Covers(subscription string) bool { return b.Only == "" || b.Only == subscription }

// Shrink returns the budget for the next plan, given that the overhead pushed plan over the limit by excess bytes. It
// first reduces the byte limit, down to [MinMaxBytes], and then drops every subscription except the first one that has
// items. ok is false if plan is final, because it fits or cannot be reduced further.
func (b Budget) Shrink(plan Plan, excess int) (smaller Budget, ok bool) {
	if excess <= 0 {
		return b, false
	}
	if b.MaxBytes > MinMaxBytes {
		b.MaxBytes = max(MinMaxBytes, b.MaxBytes-max(excess, minBudgetStep))
		return b, true
	}

	var withItems []string
	for _, batch := range plan.Batches {
		if len(batch.Items) > 0 {
			withItems = append(withItems, batch.Subscription.Name)
		}
	}
	if len(withItems) < 2 {
		return b, false
	}
	b.Only = withItems[0]
	return b, true
}
