package app_test

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

func (h *house) send(from, to, text string, wait int64) app.Sent {
	h.Helper()
	sent, err := h.Send(context.Background(), app.Send{From: from, To: to, Text: text, Wait: wait})
	h.must(err)
	return sent
}

func (h *house) reply(message int64, text string) app.Sent {
	h.Helper()
	sent, err := h.Reply(context.Background(), app.Reply{Message: message, Text: text})
	h.must(err)
	return sent
}

func (h *house) payload(id int64) string {
	h.Helper()
	item, err := h.Item(context.Background(), id)
	h.must(err)
	return string(item.Payload) + "\n"
}

func from(who, more, id string) string {
	return " from " + who + more + "; to answer: tundish reply " + id + ` '…'`
}

// Rules: MSG-1.2, MSG-2.1, MSG-4.1, MSG-4.2, MSG-4.3
func TestMessagesAndRepliesFormAConversation(t *testing.T) {
	h := newHouse(t)
	if sent := h.send("planner", "reviewer", "may I?", 0); sent != (app.Sent{ID: 1, From: "planner", To: "reviewer", Unknown: true}) {
		t.Fatalf("%+v", sent)
	}
	h.want(h.payload(1), `{"from":"planner","text":"may I?"}`)
	h.want(h.due("reviewer"), line("mail:reviewer", "reviewer", 1, 0, 0, 0, 0, 0, 0), "[mail:reviewer#1]"+from("planner", "", "1"), "may I?")
	if sent := h.reply(1, "why?"); sent.ID != 2 || sent.From != "reviewer" || sent.To != "planner" {
		t.Fatalf("%+v", sent)
	}
	h.want(h.payload(2), `{"from":"reviewer","text":"why?","re":1}`)
	h.want(h.due("planner"), line("mail:planner", "planner", 1, 0, 0, 0, 0, 0, 0), "[mail:planner#2]"+from("reviewer", ", re message 1", "2"), "why?")
	h.reply(2, "because")
	own, err := h.Reply(context.Background(), app.Reply{Message: 3, From: "planner", Text: "of you"})
	h.must(err)
	if own.To != "reviewer" {
		t.Errorf("who adds to a message of his own writes to %s", own.To)
	}
	key := "re:1"
	for queue, want := range map[string][]int64{"mail:planner": {2}, "mail:reviewer": {3, 4}} {
		var ids []int64
		h.must(h.List(context.Background(), app.List{Queue: queue, Key: &key, Limit: -1}, func(v app.ItemView) error {
			ids = append(ids, v.ID)
			return nil
		}))
		if !slices.Equal(ids, want) {
			t.Errorf("%s holds %v of the conversation, want %v", queue, ids, want)
		}
	}
}

// Rules: MSG-4.4
func TestOnlyAMessageCanBeAnswered(t *testing.T) {
	h := newHouse(t)
	h.publish("ci", `{"from":"a","text":"b"}`)
	h.publish("mail:x", `{"ok":false}`)
	for id, code := range map[int64]domain.Code{1: domain.Invalid, 2: domain.Invalid, 3: domain.NotFound} {
		_, err := h.Reply(context.Background(), app.Reply{Message: id, From: "y", Text: "z"})
		h.code(err, code)
	}
	for _, s := range []app.Send{
		{From: "a", To: strings.Repeat("x", 60), Text: "t"}, {From: strings.Repeat("x", 60), To: "a", Text: "t"},
		{From: "a", To: "b c", Text: "t"}, {From: "", To: "b", Text: "t"}, {From: "a", To: "b", Text: ""},
	} {
		_, err := h.Send(context.Background(), s)
		h.code(err, domain.Invalid)
	}
	if updates := h.store.updates.Load(); updates != 2 {
		t.Errorf("what was refused took the write lock: %d updates", updates)
	}
}

// TestRemovedMailboxIsRecreatedWithoutOldMail: mail goes on, and what may have been read does not
// come again.
// Rules: MSG-1.4
func TestRemovedMailboxIsRecreatedWithoutOldMail(t *testing.T) {
	h := newHouse(t)
	ctx := context.Background()
	h.send("a", "b", "one", 0)
	_, err := h.Delete(ctx, "mail:b")
	h.must(err)
	h.send("a", "b", "two", 0)
	h.must(h.Unsubscribe(ctx, "mail:b", "b"))
	h.send("a", "b", "three", 0)
	h.want(h.due("b"), line("mail:b", "b", 1, 0, 0, 0, 0, 0, 0), "[mail:b#3]"+from("a", "", "3"), "three")
	_, err = h.Delete(ctx, "mail:b")
	h.must(err)
	h.subscribe("mail:b", "w", rules(""))
	_, err = h.Send(ctx, app.Send{From: "a", To: "b", Text: "four"})
	h.code(err, domain.Invalid)
	h.must(h.OpenMailbox(ctx, "c"))
	h.must(h.OpenMailbox(ctx, "c"))
	if l := h.line("mail:c", "c"); l.Queue != "mail:c" {
		t.Errorf("%+v", l)
	}
}

// Rules: MSG-6.1, NAME-5.1
func TestAgentsListsKnownAndUnknownReaders(t *testing.T) {
	h := newHouse(t)
	if sent := h.send("a", "typo", "one", 0); !sent.Unknown {
		t.Error("nobody reads as typo")
	}
	if sent := h.send("a", "typo", "two", 0); !sent.Unknown {
		t.Error("a mailbox makes nobody known")
	}
	h.send("a", "invited", "x", 0)
	h.must(h.OpenMailbox(context.Background(), "invited"))
	if sent := h.send("a", "invited", "y", 0); sent.Unknown {
		t.Error("init has created the mailbox")
	}
	h.subscribe("s", "w", rules("share=one consume=on_ack lease=100"))
	if sent := h.send("a", "w", "x", 0); sent.Unknown {
		t.Error("w has a subscription")
	}
	h.subscribe("s", "v", nil)
	h.publish("q", "1")
	h.publish("q", "2")
	h.at(1010)
	h.due("w")
	h.publish("q", "3")
	h.at(1015)
	agents, err := h.Agents(context.Background())
	h.must(err)
	want := []app.Agent{
		{Name: "invited", Unread: 2, Age: 15},
		{Name: "typo", Unread: 2, Age: 15, Unknown: true},
		{Name: "v", Unread: 1, Age: 5},
		{Name: "w", Unread: 1, Age: 5, Leased: 2, LastDelivery: 1010},
	}
	if !slices.Equal(agents, want) {
		t.Errorf("got  %+v\nwant %+v", agents, want)
	}
	h.at(1110)
	if agents, err = h.Agents(context.Background()); err != nil || agents[3].Leased != 0 {
		t.Errorf("after the leases: %+v, %v", agents, err)
	}
	h.due("typo")
	if sent := h.send("a", "typo", "three", 0); sent.Unknown {
		t.Error("typo has read its mail")
	}
}

// take is what a waiting command prints; empty while there is no answer.
func (h *house) take(question app.Sent) string {
	h.Helper()
	var out bytes.Buffer
	from, err := h.TakeAnswer(context.Background(), question, &out, nil)
	h.must(err)
	if (from != "") != (out.Len() > 0) {
		h.Fatalf("from %q: %q", from, &out)
	}
	return out.String()
}

// Rules: MSG-5.1, MSG-5.2, MSG-5.6
func TestTheWaitingCommandGetsTheAnswer(t *testing.T) {
	h := newHouse(t)
	question := h.send("planner", "reviewer", "may I?", 600)
	other := h.send("planner", "reviewer", "and this?", 600)
	h.want(h.payload(1), `{"from":"planner","text":"may I?","until":1601}`)
	h.want(h.take(question))
	h.reply(1, "yes\n\x1b[31mdo")
	h.reply(1, "wait, no")
	h.want(h.due("planner"), line("mail:planner", "planner", 1, 0, 0, 0, 0, 0, 0), "[mail:planner#4]"+from("reviewer", ", re message 1", "4"),
		"> planner wrote: may I?", "wait, no")
	h.want(h.take(other))
	h.want(h.take(question), "yes", "do")
	h.want(h.take(question))
	h.reply(2, "no")
	if agents, err := h.Agents(context.Background()); err != nil || agents[0].Unread != 1 {
		t.Errorf("%+v, %v", agents, err)
	}
	h.at(1020)
	h.want(h.take(other), "no")
	if agents, err := h.Agents(context.Background()); err != nil || agents[0].Unread != 0 || agents[0].LastDelivery != 1020 {
		t.Errorf("an answer that was taken is not like mail that was read: %+v, %v", agents, err)
	}
	h.at(5000)
	h.want(h.due("planner"))
	if ids := h.ids("mail:planner"); !slices.Equal(ids, []int64{3, 4, 5}) || len(h.waiting()) > 0 {
		t.Errorf("left are the items %v and %v", ids, h.waiting())
	}
}

// TestUntakenAnswerBecomesOrdinaryMail: the command was killed, or its time is over.
// Rules: MSG-5.3, MSG-5.4, MSG-5.5, MSG-5.9
func TestUntakenAnswerBecomesOrdinaryMail(t *testing.T) {
	for _, tt := range []struct {
		what             string
		answered, before int64 // when; and the last second in which the answer is kept
	}{
		{"killed", 1100, 1129}, {"killed shortly before the end", 1590, 1600}, {"in the last second", 1600, 1600}, {"too late", 1601, 0},
	} {
		t.Run(tt.what, func(t *testing.T) {
			h := newHouse(t)
			question := h.send("planner", "reviewer", "may I?", 600)
			h.at(tt.answered)
			h.reply(1, "yes")
			id := "2"
			if tt.before != 0 {
				id = "3"
				h.at(tt.before)
				h.want(h.due("planner"))
				h.at(tt.before + 1)
			}
			h.want(h.due("planner"), line("mail:planner", "planner", 1, 0, 0, 0, 0, 0, 0),
				"[mail:planner#"+id+"]"+from("reviewer", ", re message 1", id), "> planner wrote: may I?", "yes")
			h.want(h.take(question))
			if ids := h.ids("mail:planner"); len(ids) != 1 {
				t.Errorf("the list shows the answer as %v", ids)
			}
			h.want(h.due("planner"))
		})
	}
}

// TestUnprintedAnswerIsNotTaken: what could not be printed was not taken.
// Rules: MSG-5.3
func TestUnprintedAnswerIsNotTaken(t *testing.T) {
	h := newHouse(t)
	question := h.send("planner", "reviewer", "may I?", 600)
	h.reply(1, "yes")
	from, err := h.TakeAnswer(context.Background(), question, brokenPipe{}, nil)
	h.code(err, domain.Output)
	if from != "" {
		t.Error("taken")
	}
	h.want(h.take(question), "yes")
}

type brokenPipe struct{}

func (brokenPipe) Write([]byte) (int, error) { return 0, errors.New("broken pipe") }

// TestOnlyOneCommandTakesAnAnswer: the second comes when the first has the lock.
// Rules: MSG-5.2
func TestOnlyOneCommandTakesAnAnswer(t *testing.T) {
	h := newHouse(t)
	question := h.send("planner", "reviewer", "may I?", 600)
	h.reply(1, "yes")
	h.store.between = func() { h.want(h.take(question), "yes") }
	h.want(h.take(question))
}

// TestRetentionCountsNoTakenAnswer: it was read, though no pull has passed it.
// Rules: MSG-5.5
func TestRetentionCountsNoTakenAnswer(t *testing.T) {
	h := newHouse(t)
	h.limits["mail:planner"] = inbox.Retention{MaxAge: 100}
	question := h.send("planner", "reviewer", "may I?", 600)
	h.send("x", "planner", "unread", 0)
	h.reply(1, "yes")
	h.want(h.take(question), "yes")
	h.at(2000)
	h.send("x", "planner", "new", 0)
	h.want(h.due("planner"), line("mail:planner", "planner", 1, 0, 0, 0, 0, 1, 0), "[mail:planner#4]"+from("x", "", "4"), "new")
}
