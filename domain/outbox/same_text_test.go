package outbox

import (
	"strings"
	"testing"
	"time"
)

var (
	now      = time.Unix(1000, 0)
	verifier = Policy{Config: DefaultConfig(), Verifiable: true}
)

// lane returns an entry for each description, with the ids a, b and so on. Each is pending and says
// "continue", unless a word changes that.
func lane(descriptions ...string) (entries []Entry) {
	for i, description := range descriptions {
		e := Entry{ID: string(rune('a' + i)), Text: "continue", Status: StatusPending}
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
				e.SameTextSent = true
			case "quoted":
				e.LastError = SameTextNote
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
	const due, strict = OrderDue, OrderStrict
	ledger, idempotent := verifier, verifier
	ledger.Verifiable, ledger.Ledgered, idempotent.Idempotent = false, true, true
	for name, c := range map[string]struct {
		policy Policy
		order  Order
		lane   []Entry
		id     string
		action Action
	}{
		"no doubt":                       {verifier, due, lane("pending", "pending"), "a", StartSend},
		"two to verify":                  {verifier, due, lane("verifying different", "unknown"), "a", Verify},
		"a restored prompt":              {verifier, strict, lane("pending", "unknown different"), "b", Verify},
		"an equal one is due":            {verifier, due, lane("pending", "verifying"), "b", Verify},
		"a different one is due":         {verifier, due, lane("pending", "verifying different"), "a", StartSend},
		"an equal one is due later":      {verifier, due, lane("verifying later", "pending"), "", Rest},
		"a different one overtakes":      {verifier, due, lane("unknown later", "pending", "different"), "c", StartSend},
		"none overtakes in strict order": {verifier, strict, lane("pending", "different", "unknown later"), "", Rest},
		"it waits for a person":          {verifier, due, lane("error unknown", "pending"), "b", StartSend},
		"a ledger knows ids":             {ledger, due, lane("unknown later", "pending"), "b", StartSend},
		"duplicates are ignored":         {idempotent, due, lane("unknown", "unknown"), "a", StartSend},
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
		if noted := MarkSameTexts(entries[0], entries); len(noted) != want || want == 1 && !noted[0].SameTextSent {
			t.Errorf("%s: %+v", other, noted)
		}
	}
}

// Rules: OUT-19.5
func TestAVerifierCannotProveThatANotedPromptHasArrived(t *testing.T) {
	found := Verified{Verdict: VerdictDelivered}
	for name, c := range map[string]struct {
		entry             string
		event             Event
		effect            Effect
		status, lastError string
	}{
		"no note":                       {"unknown", found, Finish, "pending", ""},
		"an error only quotes the note": {"unknown quoted", found, Finish, "pending", SameTextNote},
		"found":                         {"unknown noted", found, Store, "error", SameTextNote},
		"absent":                        {"unknown noted", Verified{Verdict: VerdictAbsent}, Store, "pending", ""},
		"no answer":                     {"unknown noted", Verified{Err: "down"}, Store, "pending", SameTextNote + "; down"},
		"retried":                       {"error unknown noted", Retried{}, Store, "verifying", SameTextNote},
		"resent":                        {"error unknown noted", Retried{Resend: true}, Store, "pending", ""},
	} {
		next, effect, err := verifier.Next(lane(c.entry)[0], c.event, now)
		if err != nil || effect != c.effect || next.Status != c.status || next.WithNotes().LastError != c.lastError {
			t.Errorf("%s: effect %d, %+v, %v", name, effect, next, err)
		}
	}
}

// Rules: OUT-19.4, OUT-19.5
func TestEqualTextsDoNotMatterToAVerifierOfIDs(t *testing.T) {
	byID := verifier
	byID.VerifiesByID = true
	if e, _ := byID.Choose(lane("verifying later", "pending"), OrderDue, now); e.ID != "b" {
		t.Errorf("the equal prompt waits, and %q is chosen", e.ID)
	}
	if _, effect, err := byID.Next(lane("unknown noted")[0], Verified{Verdict: VerdictDelivered}, now); effect != Finish {
		t.Errorf("a prompt that was found has the effect %d: %v", effect, err)
	}
}
