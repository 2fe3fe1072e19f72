package mcpserver

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/tundish-go/tundish/app"
)

// Rules: MSG-4.6, MSG-7.1
func TestToolsSendAndAnswerMessages(t *testing.T) {
	h := newHouse(t, "reviewer").connect()
	sent, err := h.inbox.Send(t.Context(), app.Send{From: "planner", To: "reviewer", Text: "may I?"})
	h.must(err)
	if got := h.good("reply", args{"id": sent.ID, "text": "yes"}); got != `{"id":2,"to":"planner"}` {
		t.Error(got)
	}
	if got := h.good("show", args{"id": 2}); !strings.Contains(got, `"payload":{"from":"reviewer","text":"yes","re":1}`) {
		t.Error(got)
	}
	want := `{"id":3,"to":"planer","notes":["nobody has read mail as planer yet; the message waits"]}`
	h.good("subscribe", args{"name": "s", "queue": "q"})
	_, err = h.inbox.Subscribe(t.Context(), app.Subscribe{Name: "s", Subscriber: "fixer"})
	h.must(err)
	sentAt := time.Now().Unix()
	if got := h.good("send", args{"to": "planer", "text": "a\nb"}); got != want {
		t.Error(got)
	}
	got := h.good("agents", args{})
	for age := range time.Now().Unix() - sentAt { // the clock is real, so the message may be that much older
		got = strings.ReplaceAll(got, fmt.Sprintf(`"oldest":%d,`, age+1), `"oldest":0,`)
	}
	for _, want := range []string{
		`{"agents":[{"name":"fixer","unread":0,`, `{"name":"planer","unread":1,"oldest":0,"leased":0,"can_wake":false}`, `"name":"reviewer","unread":0`,
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%s does not contain %s", got, want)
		}
	}
	sent, err = h.inbox.Send(t.Context(), app.Send{From: "planner", To: "fixer", Text: "and you?"})
	h.must(err)
	if got := h.good("reply", args{"id": sent.ID, "text": "no"}); !strings.Contains(got, `"notes":["message 4 was sent to fixer, and the answer went out as reviewer"]`) {
		t.Error(got)
	}
	h.bad("send", args{"to": "a b", "text": "x"}, "the subscriber name", "use 1 to 64")
	h.bad("send", args{"to": "a", "text": ""}, "the message is empty", "write at least")
	h.bad("reply", args{"id": 9, "text": "x"}, "there is no item 9", "")
}

// answerTo answers the first message of the reviewer as soon as it is there.
func (h *house) answerTo(text string) {
	h.Helper()
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for until := time.Now().Add(time.Minute); time.Now().Before(until); <-tick.C {
		if _, err := h.deps.Service.Reply(context.Background(), app.Reply{Message: 1, Text: text}); err == nil {
			return
		}
	}
	h.Error("there is no question")
}

// Rules: MSG-7.3
func TestSendWaitsForTheAnswer(t *testing.T) {
	h := newHouse(t, "planner").connect()
	go h.answerTo("yes\nand no")
	got := h.good("send", args{"to": "reviewer", "text": "may I?", "wait": 60})
	if want := `{"id":1,"to":"reviewer","notes":["nobody has read mail as reviewer yet; the message waits"],"answer":"yes\nand no","from":"reviewer"}`; got != want {
		t.Error(got)
	}
	if got := h.good("pull", args{}); got != "nothing new" {
		t.Errorf("the answer came again: %s", got)
	}
	if got := h.good("send", args{"to": "reviewer", "text": "and now?", "wait": 1}); !strings.Contains(got, `"no answer came in time; it will be`) {
		t.Error(got)
	}
	h.bad("send", args{"to": "reviewer", "text": "x", "wait": 601}, "wait 601 is out of range", "give 1 to 600")
}

// The answer to a call that the host gave up is ordinary mail.
// Rules: MSG-7.3
func TestAnswerToACancelledWaitIsOrdinaryMail(t *testing.T) {
	h := newHouse(t, "planner").connect()
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() {
		_, err := h.session.CallTool(ctx, &sdk.CallToolParams{Name: "send", Arguments: args{"to": "reviewer", "text": "may I?", "wait": 600}})
		ended <- err
	}()
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for _, err := h.inbox.Item(t.Context(), 1); err != nil; _, err = h.inbox.Item(t.Context(), 1) {
		<-tick.C
	}
	cancel()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	for h.deps.Service.Sessions.MayAsk("planner") {
		<-tick.C
	}
	h.answerTo("yes")
	if got := h.good("pull", args{}); !strings.Contains(got, "yes") {
		t.Error(got)
	}
}

// A host that leaves does not keep the server until the time is over.
// Rules: MSG-7.3
func TestHostThatLeavesEndsAWait(t *testing.T) {
	r := newRaw(t)
	r.send(`{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"send","arguments":{"to":"reviewer","text":"may I?","wait":600}}}`)
	r.must(r.toIt.Close())
	if got := r.read().Result.Content[0].Text; !strings.Contains(got, "no answer came in time") {
		t.Error(got)
	}
	<-r.over
}

// Rules: MSG-10.1, MSG-10.2
func TestTheToolSendSchedulesAMessage(t *testing.T) {
	h := newHouse(t, "planner").connect()
	later := args{"to": "planner", "text": "look at the deploy", "delay": "20m", "dedupe": "deploy"}
	if got := h.good("send", later); !strings.Contains(got, `"scheduled":1`) || strings.Contains(got, "duplicate") {
		t.Error(got)
	}
	if got := h.good("send", later); !strings.Contains(got, `"scheduled":1`) || !strings.Contains(got, `"duplicate":true`) {
		t.Error(got)
	}
	h.bad("send", args{"to": "a", "text": "x", "delay": "1m", "wait": 5}, "wait cannot be used with delay", "leave it out")
}
