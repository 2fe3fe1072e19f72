package web

import (
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/storage"
)

// Rules: WEB-7.4
func TestKeyAnswersOnlyTheSelectedRow(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.question("gamma", "ann", "May I delete the bucket?")
	r.rest("alpha", "/src/app", "Shall I force the push?")
	r.rest("beta", "/src/app", "Shall I add a test?")
	r.save(&session.Record{Name: "silent", Folder: "/src/app", Working: true})
	r.jobs(1)
	b := r.open()
	b.visit("/")

	for row, name := range map[string]string{"beta in app has waited": "beta", "silent": "silent"} {
		b.SelectRow(row)
		b.Shortcut("a")
		b.Write("Yes, do it.")
		b.SendField()
		b.drafts("")
		r.wantMail(name, "0:Yes, do it.")
	}
	r.wantMail("alpha", "")
	r.wantMail("gamma", "")

	for _, choose := range []func(){func() { b.SelectRow("1 waiting") }, func() { b.Script("document.activeElement.blur()") }} {
		choose()
		b.Shortcut("a")
		if run(b, chromedp.Evaluate[bool]("document.activeElement.matches('textarea')")) {
			t.Error("the key has opened the field of a row that is not selected")
		}
		run(b, chromedp.KeyEvent(kb.Escape)) // or else the next key would count as text
	}
}

// Rules: WEB-11.4
func TestEntryStaysSelectedWhileAnotherArrives(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.rest("alpha", "/src/app", "Done.")
	b := r.open()
	b.screen(1280, "light")
	b.visit("/")

	b.SelectRow("alpha in app has waited")
	r.rest("beta", "/src/app", "Done too.")
	b.See("#open", "beta in app")
	b.Shortcut("d")
	b.See("#aside", "1 set aside")
	b.Until("document.querySelector('#aside ul').textContent.includes('alpha in app')")
	b.SeeNotice("Set aside until it changes: alpha in app")

	x, y := b.point("#open button")
	r.rest("gamma", "/src/app", "Done as well.")
	b.See("#open", "gamma in app")
	b.See("#open li:hover", "beta in app")
	run(b, chromedp.MouseClickXY(x, y))
	b.SeeNotice("beta in app")
	b.See("#open", "gamma in app")
}

// Rules: WEB-11.1, WEB-11.4
func TestDraftMovesWithItsAgent(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.rest("beta", "/src/shop", "Shall I add a test?")
	b := r.open()
	run(b, chromedp.Click("#answer-beta summary"))
	b.Write("Yes")
	run(b, chromedp.MouseEvent("mouseMoved", 0, 0)) // under the pointer, the row would stay in its place

	r.rest("alpha", "/src/api", "Hello.")
	b.See("#agents", "alpha")
	r.rest("beta", "/src/admin", "Shall I add a test?")
	b.See("#agents", "/src/admin")
	b.Write(", please")
	b.drafts("null=Yes, please")
	b.Until("[...document.querySelectorAll('#agents .who')].map(name => name.innerText).join() === 'beta,alpha'")
}

// Rules: WEB-9.2, WEB-11.1
func TestDraftOfAClosedMessageDoesNotTakeTheField(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.send("fixer", "ann", "Shall I go on?")
	b := r.open()
	run(b, chromedp.Click("#letter-1 summary"))
	b.Write("Not sure")
	b.ClickOn("Done")
	b.SeeNotice("Done with #1")

	asked := r.question("fixer", "ann", "May I merge?")
	b.visit("/agent?name=fixer")
	r.send("docs", "fixer", "news") // a live update must have come
	b.Until("document.querySelector('#waits td')?.innerText === '1'")
	b.See("#talk > .write", "Answers #2")
	run(b, chromedp.Focus("#talk textarea"))
	b.Write("Yes")
	b.SendField()
	b.SeeNotice("was sent")
	if got := r.answerTo(asked); got != "Yes" {
		t.Errorf("the agent has got %q", got)
	}

	b.visit("/item?id=1")
	b.drafts("1=Not sure")
}

// Rules: WEB-3.9, JOB-7.4
func TestCancelAsksAgainOnceTheJobRuns(t *testing.T) {
	r := newRig(t)
	r.jobs(1)
	question := r.click(r.get("/queue?name=todo"), "Cancel")
	lacks(t, question, "has begun")

	r.pull("night", "worker")
	question = r.click(question, "Cancel the job")
	inOrder(t, question, "Nothing was done", "worker has begun job 1", "Cancel the job")
	inOrder(t, r.get("/queue?name=todo"), ">1 running<")

	r.clock.at.Add(5)
	r.renew(1)
	inOrder(t, r.click(question, "Cancel the job"), "Job 1 of todo, “task 1”, was cancelled.", "may take a while to stop")
}

// Rules: WEB-3.9
func TestResendAsksAgainAfterAnotherSend(t *testing.T) {
	r := newRig(t)
	r.stopped("web", "ses", "run the tests")
	id := r.prompts[0]
	ask := func() string { return r.press("retry", "workspace", "web", "session", "ses", "id", id) }
	first, second := ask(), ask()

	r.click(first, "Send it again")
	r.changePrompt("web", "ses", id, func(e *outbox.Entry) {
		e.Status, e.Reason, e.Unknown, e.AttemptNo = outbox.StatusError, "no verifier", true, 2
	})
	second = r.click(second, "Send it again")
	inOrder(t, second, "Nothing was done", "Send it again")
	inOrder(t, r.get("/outbox"), "In error: you decide <small>1")

	r.changePrompt("web", "ses", id, func(e *outbox.Entry) { e.VerifyAttempts, e.LastError = 3, "inconclusive" })
	inOrder(t, r.click(second, "Send it again"), "waits to be sent again")
}

// Rules: WEB-3.9
func TestActionOnABusyPromptIsRepeatedWithOneClick(t *testing.T) {
	for _, c := range []struct {
		clicks        []string
		again, notice string
	}{
		{[]string{"Send again", "Send it again"}, "Send it again", "waits to be sent again"},
		{[]string{"Delete", "Delete it"}, "Delete it", "was deleted"},
		{[]string{"Check again"}, "Check it again", "waits to be checked again"},
	} {
		t.Run(c.again, func(t *testing.T) {
			r := newRig(t)
			r.unverifiable("web", "ses", "run the tests")
			page := r.get("/outbox")

			lane, now := outbox.Lane{Workspace: "web", Session: "ses"}, r.clock.Now()
			lease := outbox.Lease{Token: "token", Owner: "worker", Acquired: now, Until: now.Add(time.Minute), Length: time.Minute, EntryID: r.prompts[0]}
			r.must(r.store.UpdateLane(r.Context(), lane, func(w storage.LaneWriter) error { return w.PutLease(lease) }))
			for _, label := range append(c.clicks, c.again) {
				page = r.click(page, label)
			}
			inOrder(t, page, "Nothing was done, because the prompt was being sent or checked", "run the tests", "No, go back", c.again)
			inOrder(t, r.get("/outbox"), "In error: you decide <small>1")

			r.must(r.store.UpdateLane(r.Context(), lane, storage.LaneWriter.DropLease))
			inOrder(t, r.click(page, c.again), c.notice)
		})
	}
}
