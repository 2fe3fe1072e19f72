package web

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// A person answers, and marks messages as done. The page shows them until then, whatever
// pulls have delivered.
// Rules: WEB-2.1, WEB-3.1
func TestMessagesStayUntilAnsweredOrDone(t *testing.T) {
	r := newRig(t)
	first, second := r.send("planner", "ann", "first question"), r.send("planner", "ann", "second question")
	r.pull("mail:ann", "ann")
	if text := r.get("/"); !strings.Contains(text, "first question") || !strings.Contains(text, "second question") {
		t.Fatal(text)
	}
	status, to := r.post("reply", "item", fmt.Sprint(first), "text", "one\r\ntwo", "back", "/agent?name=planner", "once", "A")
	if status != http.StatusSeeOther || !strings.HasPrefix(to, "/agent?done=") || !strings.HasSuffix(to, "&name=planner") {
		t.Errorf("%d %s", status, to)
	}
	if text := r.get(to); !strings.Contains(text, "one\ntwo") || !strings.Contains(text, "Your answer to #1 was sent to planner.") {
		t.Error(text)
	}
	if text := r.get("/"); strings.Contains(text, "first question") || !strings.Contains(text, "second question") {
		t.Error(text)
	}
	r.post("ack", "item", fmt.Sprint(second), "as", "ann", "subscription", "mail:ann")
	if text := r.get("/"); strings.Contains(text, "question") || !strings.Contains(text, "Nothing. Your agents have what they need.") {
		t.Error(text)
	}
}

// Agents that write to the person are not told that nobody reads it. Looking at the page is
// not enough for that, since it changes nothing.
// Rules: MSG-6.1, WEB-1.1, WEB-3.5
func TestPersonAtThePageIsAKnownReader(t *testing.T) {
	r := newRig(t)
	for _, step := range []struct {
		name      string
		action    func()
		isUnknown bool
	}{
		{name: "after a look at the page", action: func() { r.get("/") }, isUnknown: true},
		{name: "after a message from it", action: func() { r.post("send", "to", "fixer", "text", "fix the login") }},
	} {
		step.action()
		sent, err := r.inbox.Send(t.Context(), app.Send{From: "fixer", To: "ann", Text: "which one?"})
		if err != nil || sent.Unknown != step.isUnknown {
			t.Errorf("%s: %+v, %v", step.name, sent, err)
		}
	}
}

// Where only the person reads mail, the page still shows the command that connects an agent.
// Rules: WEB-7.1
func TestPageWithoutAgentsShowsHowToConnectOne(t *testing.T) {
	r := newRig(t)
	r.must(r.inbox.OpenMailbox(t.Context(), "ann"))
	if text := r.get("/"); !strings.Contains(text, "No agent reads mail yet") || strings.Contains(text, `id="agent-ann"`) {
		t.Error(text)
	}
}

// A form that is sent twice works once, and one that failed can be sent again. It leads back
// to a page of this server only.
// Rules: WEB-3.2
func TestFormSentTwiceWorksOnce(t *testing.T) {
	r := newRig(t)
	if status, text := r.post("send", "to", "fixer", "text", "", "once", "A"); status != http.StatusBadRequest || !strings.Contains(text, "the message is empty") {
		t.Errorf("%d\n%s", status, text)
	}
	for back, want := range map[string]string{"//evil.example/x": "/x?done=", "https://evil.example/x": "/x?done=", "javascript:x": "/?done=", `/\evil.example`: "/%5Cevil.example?done="} {
		if _, to := r.post("send", "to", "fixer", "text", "only this", "once", "A", "back", back); !strings.HasPrefix(to, want) {
			t.Errorf("%s leads to %s", back, to)
		}
	}
	if text := r.get("/agent?name=fixer"); strings.Count(text, "only this") != 1 {
		t.Error(text)
	}
}

// What the holder of an item can do, the page does for it.
// Rules: WEB-3.1
func TestPageActsForTheHolderOfAnItem(t *testing.T) {
	r := newRig(t)
	r.village()
	const item, dead = "44", "40"
	if text := r.get("/item?id=" + item); !strings.Contains(text, "leased to fixer in jobs") || !strings.Contains(text, "Give back") {
		t.Fatal(text)
	}
	r.click(r.click(r.get("/item?id="+item), "Give back"), "Give it back")
	if text := r.get("/item?id=" + item); !strings.Contains(text, "dead in jobs after 1 attempt") {
		t.Error(text)
	}
	if text := r.get("/"); strings.Count(text, "Dead letter") != 2 {
		t.Error(text)
	}
	r.click(r.get("/item?id="+dead), "Deliver again")
	if text := r.get("/"); strings.Count(text, "Dead letter") != 1 {
		t.Error(text)
	}
	r.pull("jobs", "fixer")
	r.click(r.click(r.get("/item?id="+dead), "Ack"), "Mark it as done")
	if text := r.get("/item?id=" + dead); !strings.Contains(text, "acked in jobs by") {
		t.Error(text)
	}
}

// Where something could be lost or happen twice, the page asks first.
// Rules: WEB-3.3
func TestPageAsksBeforeRiskyActions(t *testing.T) {
	r := newRig(t)
	for action, c := range map[string]struct{ question, yes, notice string }{
		"retry":   {"Nobody knows whether this prompt arrived", "Send it again", "waits to be sent again"},
		"dismiss": {"deleted for good", "Delete it", "was deleted"},
	} {
		r.stopped("web", "ses-"+action, "run "+action)
		id := r.prompts[len(r.prompts)-1]
		subject := "The prompt " + id[len(id)-8:] + " for ses-" + action + " in web"
		question := r.press(action, "workspace", "web", "session", "ses-"+action, "id", id)
		inOrder(t, question, subject, "run "+action)
		inOrder(t, question+r.get("/outbox"), c.question, "Prompt in error", "run "+action)
		inOrder(t, r.click(question, c.yes), subject+" "+c.notice)
	}
	text := r.get("/outbox")
	if strings.Contains(text, "run dismiss") || !strings.Contains(text, "Waiting <small>1") {
		t.Error(text)
	}
	r.post("park", "workspace", "web")
	if text := r.get("/outbox"); !strings.Contains(text, "is paused") || !strings.Contains(text, "by ann") {
		t.Error(text)
	}
	r.post("resume", "workspace", "web")
	if text := r.get("/outbox"); strings.Contains(text, "is paused") {
		t.Error(text)
	}
}

// The notice promises another delivery only if a pull can make one.
// Rules: ACK-3.18, WEB-3.8
func TestNoticeSaysWhatHasBecomeOfAJob(t *testing.T) {
	r := newRig(t)
	rules := inbox.DefaultRules("jobs")
	rules.Share, rules.Consume, rules.MaxAttempts = inbox.One, inbox.OnAck, 2
	r.subscribe("jobs", "fixer", rules)
	r.subscribe("audit", "logger", inbox.DefaultRules("jobs"))
	job, err := r.inbox.Publish(r.Context(), app.Message{Queue: "jobs", Payload: []byte("1"), Expires: inbox.When{At: noon + 3600}})
	r.must(err)

	fields := []string{"item", toString(job.ID), "as", "fixer", "subscription", "jobs"}
	failTwice := func() {
		t.Helper()
		for _, want := range []string{"was given back.</p></div>", "attempt 2 was its last"} {
			r.pull("jobs", "fixer")
			inOrder(t, r.click(r.press("nack", fields...), "Give it back"), want)
		}
	}

	failTwice()
	inOrder(t, r.click(r.get("/item?id=1"), "Deliver again"), "Job 1 of jobs, “1”, waits for a worker again.")
	failTwice()
	r.clock.at.Add(3600)
	inOrder(t, r.click(r.press("unpark", fields...), "Deliver it again"), "is no longer a dead letter.", "has expired, so no pull delivers it")
}
