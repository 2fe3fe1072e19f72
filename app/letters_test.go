package app_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app"
)

// A message is unanswered until its reader has answered or acked it.
// Rules: WEB-2.1
func TestMessageIsUnansweredUntilAReplyOrAck(t *testing.T) {
	h := newHouse(t)
	send := func(from, to string) int64 {
		t.Helper()
		sent, err := h.Send(t.Context(), app.Send{From: from, To: to, Text: "from " + from})
		h.must(err)
		return sent.ID
	}
	open := func(want ...int64) {
		t.Helper()
		letters, _, err := h.OpenMail(t.Context(), app.OpenMail{To: "ann", Limit: 9})
		h.must(err)
		if got := slices.Sorted(slices.Values(letterIDs(letters))); !slices.Equal(got, want) {
			t.Errorf("%v, not %v", got, want)
		}
	}
	open()
	first, second, third := send("fixer", "ann"), send("fixer", "ann"), send("planner", "ann")
	h.pull("mail:ann", "ann")
	open(first, second, third)
	_, err := h.Reply(t.Context(), app.Reply{Message: second, Text: "yes"})
	h.must(err)
	open(first, third)
	h.ack(third, "ann")
	open(first)
	letters, err := h.Letters(t.Context(), "fixer", "")
	h.must(err)
	if len(letters) != 3 || letters[2].From != "ann" || letters[2].Re != second || !letters[2].Unread {
		t.Errorf("%+v", letters)
	}
}

// Messages that ann has answered or acked are read, in any order.
// Rules: MSG-8.1, MSG-8.2
func TestAnsweredOrAckedMessagesAreRead(t *testing.T) {
	h := newHouse(t)
	var ids []int64
	for i := range 4 {
		h.at(1000 + int64(i)*10)
		ids = append(ids, h.send("fixer", "ann", "which one?", 0).ID)
	}
	h.at(1040)
	unread := func(count, age, position int64) {
		t.Helper()
		agents, err := h.Agents(context.Background())
		h.must(err)
		if agents[0].Unread != count || agents[0].Age != age {
			t.Errorf("%+v, want %d unread for %d seconds", agents[0], count, age)
		}
		if status := h.line("mail:ann", "ann"); status.Unread != count || status.Cursor != position {
			t.Errorf("%+v, want %d unread after %d", status, count, position)
		}
	}
	unread(4, 40, 0)
	h.reply(ids[2], "the first")
	unread(3, 40, 0)
	h.ack(ids[0], "ann")
	unread(2, 30, ids[0])
	letters, err := h.Letters(context.Background(), "ann", "")
	h.must(err)
	if letters[0].Unread || !letters[1].Unread || letters[2].Unread || !letters[3].Unread {
		t.Errorf("%+v", letters)
	}
	h.reply(ids[1], "the second")
	unread(1, 10, ids[2])
	h.ack(ids[3], "ann")
	unread(0, 0, ids[3])
	h.want(h.pull("mail:ann", "ann"))
}

// Another subscriber of the mailbox has acked a message that ann has not read.
// Rules: MSG-8.1, MSG-8.2
func TestAckOfAnotherSubscriberLeavesMailUnread(t *testing.T) {
	h := newHouse(t)
	first, second := h.send("fixer", "ann", "one", 0), h.send("fixer", "ann", "two", 0)
	h.subscribe("mail:ann", "bob", nil)
	h.ack(first.ID, "bob")
	unread := func(want int64) {
		t.Helper()
		if status := h.line("mail:ann", "ann"); status.Unread != want || status.Cursor != 0 {
			t.Errorf("%+v, want %d unread after 0", status, want)
		}
	}
	unread(2)
	h.ack(second.ID, "ann")
	unread(1)
	if out := h.pull("mail:ann", "ann"); !strings.Contains(out, "one") {
		t.Errorf("ann has not got what bob acked: %q", out)
	}
}

// Whatever the rules of the mailbox are, ann does not get what she is done with, also if she
// answers while a pull waits for the lock.
// Rules: MSG-8.1
func TestPullSkipsAnsweredAndAckedMessages(t *testing.T) {
	for _, set := range []string{"", "consume=on_ack", "select=latest limit=9", "select=latest_per_key", "share=one", "share=one consume=on_ack"} {
		t.Run(set, func(t *testing.T) {
			h := newHouse(t)
			one, two, three := h.send("fixer", "ann", "one", 0), h.send("fixer", "ann", "two", 0), h.send("fixer", "ann", "three", 0)
			four, five := h.send("fixer", "ann", "four", 0), h.send("fixer", "ann", "five", 0)
			h.subscribe("mail:ann", "ann", rules("queue=mail:ann "+set))
			h.reply(two.ID, "yes")
			h.ack(five.ID, "ann")
			pull := app.Pull{Due: true, Subscriber: "ann"}
			gets := func(what, out string, want ...int64) {
				t.Helper()
				for id := range five.ID {
					tag := fmt.Sprintf("[mail:ann#%d]", id+1)
					if strings.Contains(out, tag) != slices.Contains(want, id+1) {
						t.Errorf("%s has not %d, or others too:\n%s", what, want, out)
					}
				}
			}
			watcher, err := h.Watch(pull)
			h.must(err)
			pending, err := watcher.Look(t.Context())
			if err != nil || pending.Items != 3 || pending.First != one.ID {
				t.Errorf("%+v, %v", pending, err)
			}
			var peeked strings.Builder
			_, err = h.Peek(t.Context(), pull, &peeked)
			h.must(err)
			gets("the peek", peeked.String(), one.ID, three.ID, four.ID)
			h.store.between = func() { h.reply(three.ID, "no") }
			gets("the pull", h.pullAs(pull), one.ID, four.ID)
			h.want(h.pullAs(pull))
		})
	}
}
