package ruleflags

import (
	"math/rand"
	"slices"
	"strings"
	"testing"
	"testing/quick"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/table"
)

// joinOfTeam is a newcomer's call that names only the queue of shared jobs.
func joinOfTeam() Join {
	return Join{
		Stored: WithDefaults(inbox.Rules{Queue: "q", Share: inbox.One, Consume: inbox.OnAck, Filter: ".key"}),
		Next:   inbox.DefaultRules("q"),
		IsNew:  true,
	}
}

// Rules: CMD-2.13
func TestNewSubscriberChangesShareAndConsumeOnlyByName(t *testing.T) {
	row := table.Of(t, joinOfTeam(), func(j Join) string {
		stored, next := j.Unasked()
		return strings.Join(Words(append(stored, next...)), " ")
	})
	const both = "--share one --consume on-ack --share all --consume on-read"
	row("it names neither", both, nil)
	row("it names another rule", both, func(j *Join) { j.Named = []string{"limit"} })
	row("it moves the subscription", both, func(j *Join) { j.Next.Queue = "other" })
	row("it is bound already", "", func(j *Join) { j.IsNew = false })
	row("it names both", "", func(j *Join) { j.Named = []string{"share", "consume"} })
	row("it names share", "--consume on-ack --consume on-read", func(j *Join) { j.Named = []string{"share"} })
	row("consume stays", "--share one --share all", func(j *Join) { j.Stored.Consume = inbox.OnRead })
	row("only other rules change", "", func(j *Join) { j.Stored.Share, j.Stored.Consume = inbox.All, inbox.OnRead })
}

// Rules: CMD-2.14
func TestKeepingCallSetsOnlyWhatWasNamed(t *testing.T) {
	row := table.Of(t, joinOfTeam(), func(j Join) string { return strings.Join(Words(j.Keeping(false)), " ") })
	row("nothing is named", "", nil)
	row("a stored value is named", "", func(j *Join) { j.Named, j.Next.Filter = []string{"filter"}, ".key" })
	row("a new value is named", "--limit 2", func(j *Join) { j.Named, j.Next.Limit = []string{"limit"}, 2 })
	row("the named value does not fit", "", func(j *Join) { j.Named, j.Next.Select = []string{"select"}, inbox.LatestPerKey })
	row("another queue is named", "--queue other --share one --consume on-ack --filter .key", func(j *Join) { j.Next.Queue = "other" })
}

// Rules: CMD-2.14
func TestNeitherSuggestedCallIsRefused(t *testing.T) {
	rulesOf := func(bits uint8) inbox.Rules {
		return inbox.Rules{
			Queue:   []string{"q", "other"}[bits&1],
			Limit:   int64(bits >> 1 & 1),
			Share:   []inbox.Share{"", inbox.All, inbox.One, ""}[bits>>2&3],
			Consume: []inbox.Consume{"", inbox.OnRead, inbox.OnAck, ""}[bits>>4&3],
		}
	}
	isAccepted := func(flags []Flag) bool {
		has := func(name string) bool { return slices.ContainsFunc(flags, func(f Flag) bool { return f.Name == name }) }
		return !has("queue") || has("share") && has("consume")
	}
	property := func(stored, given uint8) bool {
		j := Join{Stored: WithDefaults(rulesOf(stored)), Next: WithDefaults(rulesOf(given)), Named: NonZero(rulesOf(given)).Names, IsNew: true}
		unasked, _ := j.Unasked()
		keeping := j.Keeping(true)
		keepsAll := keeping == nil || !slices.ContainsFunc(unasked, func(f Flag) bool { return !slices.Contains(keeping, f) })
		return keepsAll && isAccepted(keeping) && isAccepted(j.Keeping(false)) && isAccepted(j.Replacing())
	}
	if err := quick.Check(property, &quick.Config{MaxCount: 2000, Rand: rand.New(rand.NewSource(1))}); err != nil {
		t.Error(err)
	}
}
