package history

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/domain"
)

func at(milliseconds int64) time.Time { return time.UnixMilli(milliseconds).UTC() }

// Rules: LOG-1.2
func TestSentencesSayWhatHasHappenedAndWhy(t *testing.T) {
	failure := Mail{ID: 7, Queue: "github-watch", NewsKind: "failed", Branch: "pay", Text: "me/app: test failed on pay.\nIts log:\n> FAIL:\n> TestPay"}
	message := Mail{ID: 8, Queue: "mail:fixer", From: "ann", To: "fixer", Text: "Why?", Asks: true, Unread: true}
	red := Event{Kind: Checks, Repo: "me/app", Branch: "pay", Commit: "0123456789", Reason: "failed", Detail: "test", Items: []int64{7}}
	for want, c := range map[string]struct {
		event Event
		mail  []Mail
	}{
		`me/app: test failed on pay (mail 7): "FAIL: TestPay"`:                               {red, []Mail{failure}},
		"me/app: checks failed on pay at 0123456: test (mail 7, since withdrawn or removed)": {red, []Mail{{ID: 7}}},
		`asked fixer (mail 8, still unread): "Why?"`:                                         {Event{Kind: Message}, []Mail{message}},
		"was woken by the failed checks of pay (mail 7), a message from ann (mail 8), mail 9, which is no longer stored and 2 more": {
			Event{Kind: Woken, Items: []int64{7, 8, 9, 10, 11}}, []Mail{failure, message, {ID: 9}},
		},
		"was not yet woken by a message from ann (mail 8), because it had hit a usage limit; the mail waits until Jan 2 03:00": {
			Event{At: at(0), Kind: Held, Reason: "usage limit", Items: []int64{8}, Until: at(27 * 3600_000)}, []Mail{message},
		},
		"pushed 0123456 to pay of me/app": {Event{Kind: Pushed, Repo: "me/app", Branch: "pay", Commit: red.Commit}, nil},
		"0123456 was pushed to pay of me/app by you, a script or a background job; this session gets its news": {
			Event{Kind: Pushed, Repo: "me/app", Branch: "pay", Commit: red.Commit, Reason: Indirect}, nil,
		},
		"me/app: the checks passed on pay (2 skipped)": {Event{Kind: Checks, Repo: "me/app", Branch: "pay", Reason: "passed", Detail: "2 skipped"}, nil},
		"was stopped in its turn, because its login had expired or was refused; it stays stopped until you log in and type a prompt": {
			Event{Kind: TurnFailed, Reason: "login refused", Detail: "authentication_failed"}, nil,
		},
		"got the mail of its failed turn with a prompt": {Event{Kind: Delivered, Reason: WithPrompt}, nil},

		"wake-ups were paused for all sessions until 01:00": {Event{At: at(0), Kind: Paused, Until: at(3600_000)}, nil},
	} {
		if got := (Entry{Event: c.event, Mail: c.mail}).Sentence(); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

// Rules: LOG-6.1
func TestNoTextOfOthersBreaksALineOrSteersATerminal(t *testing.T) {
	const wild = "a\x1b[1m\x1b]0;x\a\r\n\t\u202e\u0085b"
	event := Event{Host: wild, Folder: wild, Repo: wild, Branch: wild, Commit: wild, Reason: wild, Detail: wild, Items: []int64{1}}
	for _, event.Kind = range []Kind{Started, Pushed, Checks, Review, News, Message, Woken, Delivered, Held, TurnFailed, Notified, Failed, wild} {
		for _, mail := range []Mail{{}, {Queue: wild, Text: wild}, {Queue: wild, From: wild, To: wild, Text: wild}, {Queue: wild, NewsKind: wild, Branch: wild}} {
			got := Entry{Event: event, Mail: []Mail{mail}}.Sentence()
			if strings.ContainsFunc(got, domain.Hidden) || strings.ContainsAny(got, "\n\t") {
				t.Errorf("%q", got)
			}
		}
	}
}

// Rules: LOG-5.2
func TestWithinASecondACauseComesBeforeItsEffect(t *testing.T) {
	entry := func(milliseconds int64, kind Kind, items ...int64) Entry {
		return Entry{Event: Event{At: at(milliseconds), Kind: kind, Items: items}}
	}
	merged := Merge(
		[]Entry{entry(500, Pushed), entry(1100, Started), entry(1500, Woken, 1), entry(1900, Closed)},
		[]Entry{entry(2000, Message, 3), entry(1000, Message, 2), entry(1000, Message, 1)},
	)
	got := ""
	for _, e := range merged {
		got += fmt.Sprint(e.Kind, e.Items, " ")
	}
	if want := "pushed[] started[] message[1] woken[1] message[2] closed[] message[3] "; strings.ReplaceAll(got, " [", "[") != want {
		t.Errorf("the order is %s", got)
	}
	if newest := Newest(merged, 2); len(newest) != 6 {
		t.Errorf("a limit has cut a second: %d entries", len(newest))
	}
}

// Rules: LOG-1.4
func TestEventsAboutOneThingBecomeOneEntry(t *testing.T) {
	push := func(agent, commit, reason string) Event {
		return Event{Kind: Pushed, Agent: agent, Repo: "me/app", Branch: "pay", Commit: commit, Reason: reason}
	}
	woken := Event{At: at(0), Kind: Woken, Agent: "a", Items: []int64{1}}
	notice := func(seconds int64, items ...int64) Event {
		return Event{At: at(seconds * 1000), Kind: Delivered, Agent: "a", Reason: WithNotice, Items: items}
	}
	for name, c := range map[string]struct{ stored, want []Event }{
		"a better claim":          {[]Event{push("a", "1", Indirect), push("b", "1", "")}, []Event{push("b", "1", "")}},
		"a worse claim":           {[]Event{push("a", "1", ""), push("b", "1", Indirect)}, []Event{push("a", "1", "")}},
		"back to an old commit":   {stored: []Event{push("a", "1", ""), push("a", "2", ""), push("a", "1", "")}},
		"a notice":                {[]Event{woken, notice(1, 1, 2)}, []Event{{At: at(0), Kind: Woken, Agent: "a", Items: []int64{1, 2}}}},
		"a late notice":           {stored: []Event{woken, notice(600, 1)}},
		"other mail":              {stored: []Event{woken, notice(1, 2)}},
		"the wake-up is not read": {stored: []Event{notice(1, 1)}},
	} {
		if c.want == nil {
			c.want = c.stored
		}
		var entries []Entry
		for _, event := range c.stored {
			entries = append(entries, Entry{Event: event})
		}
		var got []Event
		for _, entry := range Condense(entries) {
			got = append(got, entry.Event)
		}
		if !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

// Rules: LOG-1.4
func TestMailThatIsWakingItsSessionIsNotShownAsHeld(t *testing.T) {
	for _, c := range []struct {
		reason   session.Reason
		item     int64
		isHidden bool
	}{
		{session.Batched, 1, true},
		{session.Busy, 1, true},
		{session.RateLimit, 1, true}, // the wake-up was the last of the hour
		{session.NoWaiter, 1, true},  // the waiter had ended with the wake-up before the sender looked
		{session.Batched, 2, false},
		{session.Closed, 1, false},
		{session.Dialog, 1, false},
		{session.NoticeFailed, 1, false},
	} {
		woken := Entry{Event: Event{At: at(0), Kind: Woken, Agent: "app.codex", Items: []int64{1}}}
		held := Entry{Event: Event{At: at(20), Kind: Held, Agent: "app.codex", Items: []int64{c.item}, Reason: string(c.reason)}}
		if isHidden := len(Condense([]Entry{woken, held})) == 1; isHidden != c.isHidden {
			t.Errorf("item %d is held as %q after a wake-up by item 1: hidden is %t, want %t", c.item, c.reason, isHidden, c.isHidden)
		}
	}
}

// Rules: LOG-6.2
func TestShortJSONIsOneHarmlessLineWithItsLastBracket(t *testing.T) {
	long := strings.Repeat("é", 200)
	for payload, want := range map[string]string{
		`{"repo":"web","ok":false}`:  `{"repo":"web","ok":false}`,
		`["a",1]`:                    `["a",1]`,
		"{\n  \"a\": 1\n}\n":         `{ "a": 1 }`,
		`{"a":"x\ny\u001b[2J"}`:      `{"a":"x\ny\u001b[2J"}`,
		"{\"a\":\"\u009b2J\u202e\"}": `{"a":"\u009b2J\u202e"}`,
		`{"ab":"` + long + `"}`:      `{"ab":"` + long[:152] + "…}",
		`["` + long + `"]`:           `["` + long[:158] + "…]",
		`"{\"a\":1}"`:                "",
		"17":                         "",
	} {
		if got := ShortJSON([]byte(payload)); got != want {
			t.Errorf("ShortJSON(%q) = %q, want %q", payload, got, want)
		}
	}
}

// Rules: LOG-6.2, ASK-3.4
func TestOnlyScreensShowJSONAndTitles(t *testing.T) {
	entry := Entry{Event: Event{Kind: Woken, Items: []int64{1, 2, 3}}, Mail: []Mail{
		{ID: 1, Queue: "ci", Text: `{"ok":false}`, JSON: `{"ok":false}`},
		{ID: 2, Queue: "todo", Text: "Add tests\n\nDo only this.", Title: "Add tests"},
		{ID: 3, Queue: "notes", Text: `{"a":1}`},
	}}
	const format = `was woken by an item in ci (mail 1: %s), an item in todo (mail 2: %s) and an item in notes (mail 3: "{\"a\":1}")`

	if got, want := entry.Sentence(), fmt.Sprintf(format, `"{\"ok\":false}"`, `"Add tests Do only this."`); got != want {
		t.Errorf("a pipe gets\n%s, want\n%s", got, want)
	}
	if got, want := entry.ScreenSentence(), fmt.Sprintf(format, `{"ok":false}`, "“Add tests”"); got != want {
		t.Errorf("a screen gets\n%s, want\n%s", got, want)
	}
}

// Rules: ASK-3.4
func TestScreensNameADeadJob(t *testing.T) {
	entry := Entry{
		Event: Event{Kind: JobDied, Queue: "todo", Items: []int64{2}},
		Mail:  []Mail{{ID: 2, Queue: "todo", Text: "Rename \"Sum\"\n\nDo only this.", Title: `Rename "Sum"`}},
	}
	if got, want := entry.ScreenSentence(), `job 2 of todo, “Rename "Sum"”, became a dead letter`; got != want {
		t.Errorf("a screen gets\n%s, want\n%s", got, want)
	}
	if got, want := entry.Sentence(), "job 2 of todo became a dead letter"; got != want {
		t.Errorf("a pipe gets\n%s, want\n%s", got, want)
	}
}
