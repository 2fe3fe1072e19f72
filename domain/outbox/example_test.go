package outbox_test

import (
	"fmt"
	"log"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// This package alone makes an outbox, if your program keeps the entries and sends them. Here a prompt is accepted, its
// first send finds the receiver unavailable, and its second succeeds.
func Example() {
	now := time.Unix(1_800_000_000, 0).UTC()
	policy := outbox.Policy{Config: outbox.DefaultConfig()} // the rules fill in no defaults

	prompt := outbox.Acceptance{ID: "ob_1", Lane: outbox.Lane{Workspace: "web", Session: "ses_1"}, Text: "run the tests"}
	if err := prompt.Check(); err != nil {
		log.Fatal(err)
	}
	entry, err := policy.Config.Admit(prompt, outbox.Facts{}, now) // the lane is empty, and the prompt is new
	if err != nil {
		log.Fatal(err)
	}

	apply := func(event outbox.Event) (effect outbox.Effect) {
		if entry, effect, err = policy.Next(entry, event, now); err != nil {
			log.Fatal(err)
		}
		return effect
	}
	for i, outcome := range []outbox.Outcome{outbox.TransientOutcome, outbox.Delivered} {
		if _, action := policy.Choose([]outbox.Entry{entry}, outbox.OrderDue, now); action == outbox.Rest {
			fmt.Println("waiting for", entry.NextAttemptAt.Sub(now))
			now = entry.NextAttemptAt
		}

		token := fmt.Sprint("send-", i) // never empty, and never used twice
		apply(outbox.StageOut{Token: token})
		fmt.Println(entry.Status) // store the entry now, and only then send it

		if apply(outbox.Settled{Token: token, AttemptNo: entry.AttemptNo, Outcome: outcome}) == outbox.Finish {
			fmt.Println("finished, so delete the entry")
		} else {
			fmt.Println(entry.Status)
		}
	}

	// Output:
	// delivering
	// pending
	// waiting for 10s
	// delivering
	// finished, so delete the entry
}
