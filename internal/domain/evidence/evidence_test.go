package evidence

import (
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/tundish-go/tundish/domain/outbox"
)

var (
	now      = time.Unix(1000, 0)
	verifier = Policy{Policy: outbox.Policy{Config: outbox.DefaultConfig(), Verifiable: true}}
)

// lane returns an entry for each description, with the ids a, b and so on. Each is pending and says
// "continue", unless a word changes that.
func lane(descriptions ...string) (entries []outbox.Entry) {
	for i, description := range descriptions {
		e := outbox.Entry{ID: string(rune('a' + i)), Text: "continue", Status: outbox.StatusPending}
		for word := range strings.FieldsSeq(description) {
			switch word {
			case "unknown":
				e.Unknown = true
			case "later":
				e.NextAttemptAt = now.Add(time.Second)
			case "different":
				e.Text = "yes"
			case "padded":
				e.Text += "\n"
			case "noted":
				e.LastError = Note
			default:
				e.Status = word
			}
		}
		entries = append(entries, e)
	}
	return entries
}

// Rules: OUT-19.4
func TestASendGivesWayToTheVerificationsThatItCouldMislead(t *testing.T) {
	const due, strict = outbox.OrderDue, outbox.OrderStrict
	ledger, idempotent := verifier, verifier
	ledger.Verifiable, ledger.Ledgered, idempotent.Idempotent = false, true, true
	for name, c := range map[string]struct {
		policy Policy
		order  outbox.Order
		lane   []outbox.Entry
		id     string
		action outbox.Action
	}{
		"no doubt":                       {verifier, due, lane("pending", "pending"), "a", outbox.StartSend},
		"two to verify":                  {verifier, due, lane("verifying different", "unknown"), "a", outbox.Verify},
		"a restored prompt":              {verifier, strict, lane("pending", "unknown different"), "b", outbox.Verify},
		"an equal one is due":            {verifier, due, lane("pending", "verifying"), "b", outbox.Verify},
		"a different one is due":         {verifier, due, lane("pending", "verifying different"), "a", outbox.StartSend},
		"an equal one is due later":      {verifier, due, lane("verifying later", "pending"), "", outbox.Rest},
		"a different one overtakes":      {verifier, due, lane("unknown later", "pending", "different"), "c", outbox.StartSend},
		"none overtakes in strict order": {verifier, strict, lane("pending", "different", "unknown later"), "", outbox.Rest},
		"it waits for a person":          {verifier, due, lane("error unknown", "pending"), "b", outbox.StartSend},
		"a ledger knows ids":             {ledger, due, lane("unknown later", "pending"), "b", outbox.StartSend},
		"duplicates are ignored":         {idempotent, due, lane("unknown", "unknown"), "a", outbox.StartSend},
	} {
		if e, action := c.policy.Choose(c.lane, c.order, now); e.ID != c.id || action != c.action {
			t.Errorf("%s: action %d for %q", name, action, e.ID)
		}
	}
}

// Rules: OUT-19.5
func TestASendLeavesANoteOnUnresolvedEqualPrompts(t *testing.T) {
	for other, want := range map[string]int{
		"error unknown": 1, "verifying": 1, "delivering": 1, "unknown padded": 1,
		"pending": 0, "error": 0, "unknown different": 0, "unreadable unknown": 0, "unknown noted": 0,
	} {
		entries := lane("unknown", other)
		if noted := NotedFor(entries[0], entries); len(noted) != want || want == 1 && noted[0].LastError != Note {
			t.Errorf("%s: %+v", other, noted)
		}
	}
	if text := withNote(outbox.Entry{LastError: strings.Repeat("€", 341)}).LastError; len(text) > outbox.MaxErrorBytes || !utf8.ValidString(text) {
		t.Errorf("a long error becomes %q", text)
	}
}

// Rules: OUT-19.5
func TestAVerifierCannotProveThatANotedPromptHasArrived(t *testing.T) {
	found := outbox.Verified{Verdict: outbox.VerdictDelivered}
	for name, c := range map[string]struct {
		entry             string
		event             outbox.Event
		effect            outbox.Effect
		status, lastError string
	}{
		"no note":   {"unknown", found, outbox.Finish, "pending", ""},
		"found":     {"unknown noted", found, outbox.Store, "error", Note},
		"absent":    {"unknown noted", outbox.Verified{Verdict: outbox.VerdictAbsent}, outbox.Store, "pending", ""},
		"no answer": {"unknown noted", outbox.Verified{Err: "down"}, outbox.Store, "pending", Note + "; down"},
		"retried":   {"error unknown noted", outbox.Retried{}, outbox.Store, "verifying", Note},
		"resent":    {"error unknown noted", outbox.Retried{Resend: true}, outbox.Store, "pending", ""},
	} {
		next, effect, err := verifier.Next(lane(c.entry)[0], c.event, now)
		if err != nil || effect != c.effect || next.Status != c.status || next.LastError != c.lastError {
			t.Errorf("%s: effect %d, %+v, %v", name, effect, next, err)
		}
	}
}

// Rules: OUT-19.4, OUT-19.5
func TestEqualTextsDoNotMatterToAVerifierOfIDs(t *testing.T) {
	byID := verifier
	byID.ByID = true
	if e, _ := byID.Choose(lane("verifying later", "pending"), outbox.OrderDue, now); e.ID != "b" {
		t.Errorf("the equal prompt waits, and %q is chosen", e.ID)
	}
	if _, effect, err := byID.Next(lane("unknown noted")[0], outbox.Verified{Verdict: outbox.VerdictDelivered}, now); effect != outbox.Finish {
		t.Errorf("a prompt that was found has the effect %d: %v", effect, err)
	}
}
