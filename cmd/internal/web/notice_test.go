package web

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
)

// Rules: WEB-3.10, WEB-3.12
func TestPromptThatMayHaveArrivedIsCheckedOrResent(t *testing.T) {
	r := newRig(t)
	r.stopped("plain", "ses", "no verifier")
	inOrder(t, r.get("/outbox"), "Send again")
	lacks(t, r.get("/outbox"), "Check again", ">Retry<")
	r.click(r.click(r.get("/outbox"), "Delete"), "Delete it")

	r.unverifiable("web", "ses", "run the tests")
	inOrder(t, r.get("/"), "If that finds the prompt absent, it is sent.", "Check again", "Send again")
	page := r.click(r.get("/outbox"), "Check again")
	inOrder(t, page, "for ses in web waits to be checked again", "no worker is running", "To be verified <small>1")

	r.unverifiable("shop", "ses", "deploy")
	r.post("park", "workspace", "shop")
	question := r.click(r.get("/outbox"), "Send again")
	inOrder(t, question, "deploy", "it may be there twice")
	inOrder(t, r.click(question, "Send it again"), "for ses in shop waits to be sent again", "the workspace shop is paused")
}

// Rules: WEB-3.11
func TestPageAsksBeforeItStopsARunningJob(t *testing.T) {
	r := newRig(t)
	r.jobs(2)
	r.pull("night", "worker")
	ack, nack := r.click(r.get("/item?id=1"), "Ack"), r.click(r.get("/agent?name=worker"), "Give back")
	inOrder(t, ack, "Job 1 of todo, “task 1”, will count as done", "worker is running it now")
	inOrder(t, nack, "worker is running it now", "This is its last attempt")
	inOrder(t, r.get("/"), ">1 running<")

	r.clock.at.Add(5)
	r.renew(1)
	inOrder(t, r.click(ack, "Mark it as done"), "is marked as done", "marked as done by ann on the web page")
	inOrder(t, r.click(nack, "Give it back"), "nothing was changed, because worker no longer runs job 1")

	r.pull("night", "worker")
	ack = r.click(r.get("/item?id=2"), "Ack")
	r.fail(2, "")
	r.unpark(2)
	inOrder(t, r.click(ack, "Mark it as done"), "worker no longer runs job 2")
}

// Rules: WEB-3.10
func TestDeliverAgainSaysWhatKeepsTheJobWaiting(t *testing.T) {
	r := newRig(t)
	r.jobs(1)
	deliverAgain := func() string {
		r.pull("night", "worker")
		r.fail(1, "")
		return r.click(r.get("/"), "Deliver again")
	}
	record := func(kind history.Kind) {
		r.clock.at.Add(1)
		r.page.Sessions.Records.RecordRunEvent(history.Event{At: r.clock.Now(), Kind: kind, Queue: "todo"})
	}

	record(history.RunStarted)
	lacks(t, deliverAgain(), "Note:")
	record(history.RunEnded)
	inOrder(t, deliverAgain(), "waits for a worker again", "the last runner of todo has ended, so start tundish work again")

	r.pull("night", "worker")
	r.fail(1, "")
	r.post("pause", "subscription", "night")
	inOrder(t, r.click(r.get("/"), "Deliver again"), "night is paused, so its jobs wait until you resume it")
}

// Rules: WEB-11.3
func TestMessageThatIsClosedKeepsItsDraftAndAsks(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.question("fixer", "ann", "May I merge?")
	b := r.open()
	run(b, chromedp.Focus("#letter-1 textarea"))
	b.Write("Yes")
	r.reply(1, "No")
	b.See("#letter-1", "This message is closed.")
	b.Until("!document.getElementById('letter-1').innerText.includes('has waited')")
	b.SendField()
	b.seeDialog("Nothing was sent, because #1 from fixer has been closed meanwhile.")
	b.seeDialog("It has an answer from ann: “No”")
	b.drafts("1=Yes")
	r.wantMail("fixer", "1:No")
	b.ClickOn("Answer #1 anyway")
	b.SeeNotice("Your answer to #1 was sent to fixer.")
	b.drafts("")
	r.wantMail("fixer", "1:No,1:Yes")

	note := r.send("docs", "ann", "The guide is merged")
	for _, path := range []string{fmt.Sprint("/agent?name=docs&re=", note), fmt.Sprint("/item?id=", note)} {
		r.must(r.inbox.Reopen(t.Context(), "ann", []int64{note}))
		b.visit(path)
		b.Shortcut("a")
		b.Write("x")
		r.markDone(note)
		b.See(".write", "is closed")
		b.SendField()
		b.seeDialog("Nothing was sent")
	}
	b.drafts(fmt.Sprint(note, "=xx"))
}

// Rules: WEB-5.6
func TestOpenPageSaysThatItsJobIsGone(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.jobs(1)
	r.pull("night", "worker")
	b := r.open()
	b.visit("/item?id=1")
	b.See("main", "running")
	r.click(r.press("cancel", "item", "1"), "Cancel the job")
	b.See("main", "This job was cancelled")
	b.Until("!document.body.innerText.includes('running') && !document.title.includes('offline') && document.getElementById('live').innerText === 'live'")
}

// Rules: WEB-3.10, MSG-6.1
func TestNoticeHasTheWarningsOfTheCommand(t *testing.T) {
	r := newRig(t)
	asking := r.save(&session.Record{Name: "asking", Working: true, Trace: filepath.Join(t.TempDir(), "status.json")})
	r.must(os.WriteFile(asking.Trace, []byte(`{"status":"waiting","waitingFor":"permission prompt"}`), 0o600))
	r.save(&session.Record{Name: "gone", Folder: t.TempDir(), Process: math.MaxInt32})
	own := r.send("ann", "gone", "Hello")

	inOrder(t, r.press("send", "to", "asking", "text", "Hi"), "Note: asking waits at a dialog")
	inOrder(t, r.press("reply", "item", fmt.Sprint(own), "text", "Hi"), "was sent to gone.", "Note: the session of gone is closed")
	page := r.press("send", "to", "askign", "text", "Hi")
	inOrder(t, page, "Your message was sent to askign.", "Note: ", "asking")
	lacks(t, page, "data-passing")
}

// Rules: WEB-3.2
func TestSameWordsFromTwoTabsAreTwoMessages(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.send("ann", "fixer", "Hello")
	first := r.open()
	first.visit("/agent?name=fixer")
	second := first.tab("/agent?name=fixer")
	second.ClickOn("live")

	first.Shortcut("a")
	first.Write("Go")
	second.drafts("null=Go")
	first.SendField()
	first.SeeNotice("was sent")
	second.drafts("")
	second.Shortcut("a")
	second.Write("Go")
	second.SendField()
	second.SeeNotice("was sent")
	r.wantMail("fixer", "0:Hello,0:Go,0:Go")
}

// Rules: WEB-3.2
func TestRepeatedFormSaysThatItDidNothing(t *testing.T) {
	r := newRig(t)
	const repeat = "was not repeated"
	lacks(t, r.press("park", "workspace", "web", "once", "A"), repeat)
	inOrder(t, r.press("park", "workspace", "web", "once", "A"), "The workspace web is paused", repeat)
}

// Rules: WEB-7.1
func TestEmptySelectionShowsTheOtherPrompts(t *testing.T) {
	r := newRig(t)
	r.changedPrompt(func(*outbox.Entry) {})
	for _, path := range []string{"/outbox?status=error", "/outbox?status=pending&after=99"} {
		inOrder(t, r.get(path), "Waiting <small>1", "hello")
		lacks(t, r.get(path), "Nothing waits")
	}
}

// Rules: WEB-3.1
func TestBlankAnswerIsRefused(t *testing.T) {
	r := newRig(t)
	r.question("fixer", "ann", "May I merge?")
	inOrder(t, r.press("reply", "item", "1", "text", "\r\n"), "the message is empty")
	inOrder(t, r.press("send", "to", "fixer", "text", " \t"), "the message is empty")
	r.wantMail("fixer", "")
}

// Rules: WEB-7.1
func TestQueueWithoutItemsSaysWhy(t *testing.T) {
	r := newRig(t)
	r.jobs(0)
	_, err := r.inbox.Publish(t.Context(), app.Message{Queue: "later", Payload: []byte("1"), Release: inbox.When{At: noon + 3600}})
	r.must(err)
	inOrder(t, r.get("/queue?name=mistyped"), "There is no queue of this name.")
	inOrder(t, r.get("/queue?name=later"), "no items yet, only 1 scheduled message")
	inOrder(t, r.get("/queue?name=todo"), "This queue is empty.")
}
