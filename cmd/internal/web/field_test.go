package web

import (
	"fmt"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/tundish-go/tundish/internal/test/short"
)

// wantTarget checks which message the field below a conversation answers, both in its form and in its words. 0 stands
// for a new message.
func (b *browser) wantTarget(message int64) {
	b.Helper()
	got := run(b, chromedp.Evaluate[string](`(form => [new FormData(form).get('item') ?? 0, form.innerText.match(/#(\d+)/)?.[1] ?? 0].join())(
		document.querySelector('#talk > .write'))`))
	if want := fmt.Sprint(message, ",", message); got != want {
		b.Fatalf("the field names and shows the messages %s, want %s", got, want)
	}
}

// asks lets fixer ask a question, and shows that in a steered browser.
func (b *browser) asks(text string) int64 {
	b.Helper()
	id := b.question("fixer", "ann", text).ID
	b.showChanges()
	return id
}

// Rules: WEB-9.2
func TestChatAnswersEachQuestionWithoutAClick(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	b := r.openSteered("/agent?name=fixer")
	b.Shortcut("a")

	for _, answer := range []string{"8080", "yes"} {
		id := b.asks("What do you say?")
		b.passTime(2*time.Second - time.Millisecond)
		b.wantTarget(0)
		b.passTime(time.Millisecond)
		b.wantTarget(id)
		b.Write(answer)
		b.await(b.SendField)
	}
	r.wantMail("fixer", "1:8080,3:yes")
}

// Rules: WEB-9.2
func TestFieldTakesOnlyAQuestionThatWasSeenAlone(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	b := r.openSteered("/agent?name=fixer")
	var before int64
	wantLater := func(message int64) {
		t.Helper()
		b.wantTarget(before)
		b.passTime(2 * time.Second)
		b.wantTarget(message)
		before = message
	}

	first := b.asks("May I reformat the README?")
	wantLater(first)
	second := b.asks("May I force-push main?")
	wantLater(0)
	r.reply(first, "from a terminal")
	b.showChanges()
	wantLater(second)

	r.reply(second, "from a terminal")
	third := b.asks("May I deploy?")
	b.Script("Object.defineProperty(document, 'hidden', {value: true, configurable: true})")
	b.update()
	wantLater(0)
	b.Script("delete document.hidden")
	b.update()
	wantLater(third)

	r.reply(third, "from a terminal")
	r.question("fixer", "ann", "May I scroll away?")
	for i := range 10 {
		r.send("fixer", "ann", report(i))
	}
	b.showChanges()
	wantLater(0)
}

// Rules: WEB-9.2, WEB-9.7, WEB-11.1
func TestTypedOrPointedFieldKeepsItsTarget(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	note := r.send("fixer", "ann", "The docs are built.")
	b := r.openSteered("/agent?name=fixer")

	b.typeAtOnce("aGo on")
	asked := b.asks("May I delete the bucket?")
	b.passTime(time.Minute)
	b.wantTarget(0)
	b.await(b.SendField)
	b.seeDialog("Nothing was sent, because fixer would go on waiting.")
	b.drafts("null=Go on")
	b.await(func() { b.ClickOn("Send it as a new message") })
	r.wantMail("fixer", "0:Go on")

	for _, choice := range []struct {
		link   string
		target int64
	}{{"#letter-1 [data-re]", note}, {".write [data-re]", 0}} {
		b.Script(fmt.Sprintf("document.querySelector('#letter-%d [data-re]').click(); document.querySelector(%q).click()", asked, choice.link))
		b.showChanges()
		b.passTime(time.Minute)
		b.wantTarget(choice.target)
	}
	b.Write("No")
	b.await(b.SendField)
	b.await(func() { b.ClickOn("Send it as the answer to #2") })
	r.wantMail("fixer", "0:Go on,2:No")
	b.drafts("")
}

// Rules: WEB-9.2
func TestMessageThatIsDoneLeavesTheFieldAndTheAddress(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.send("fixer", "ann", "The docs are built.")
	b := r.openSteered("/agent?name=fixer")

	b.ClickOn("Answer")
	b.await(func() { run(b, chromedp.Click("#letter-1 button")) })
	asked := b.asks("May I deploy?")
	b.passTime(2 * time.Second)
	b.wantTarget(asked)
	b.answer("yes")
	r.wantMail("fixer", "2:yes")

	b.visit("/agent?name=fixer&re=1")
	b.wantTarget(1)
	run(b, chromedp.Reload())
	b.holdUpdates()
	b.wantTarget(0)
}

// Rules: WEB-3.14, WEB-9.7
func TestAnythingButAnAnswerToAWaitingAgentAsksFirst(t *testing.T) {
	r := newRig(t)
	r.question("fixer", "reviewer", "May I merge?")
	r.question("docs", "ann", "May I publish?")
	inOrder(t, r.press("send", "to", "fixer", "text", "Hello"), "Your message was sent")

	r.question("fixer", "ann", "May I reformat the README?")
	question := r.press("send", "to", "fixer", "text", "yes")
	r.question("fixer", "ann", "May I force-push main?")
	question = r.click(question, "Send it as a new message")
	inOrder(t, question, "Nothing was done", ">yes</pre>", "reformat", "force-push", "the answer to #4", "the answer to #5", "as a new message")

	r.reply(4, "from a terminal")
	late := r.click(question, "Send it as the answer to #4")
	inOrder(t, late, "#4 from fixer has been closed meanwhile", "from a terminal", "force-push")
	lacks(t, late, "the answer to #5")
	inOrder(t, r.click(question, "Send it as the answer to #5"), "Your answer to #5 was sent")
	inOrder(t, r.click(late, "Answer #4 anyway"), "was not repeated")
	r.wantMail("fixer", "0:Hello,4:from a terminal,5:yes")
}

// Rules: WEB-3.2
func TestEachSentenceArrivesOnceFromASlowServer(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.send("fixer", "ann", "Which one?")
	b := r.openSteered("/")
	b.Script(`const working = fetch, released = new Promise(resolve => { window.release = resolve })
		window.fetch = (to, options) => released.then(() => working(to, options)); 0`)

	b.SelectRow("Which one?")
	b.typeAtOnce("aThe first.")
	b.SendField()
	b.passTime(2 * time.Second)
	b.wantNotice("Not stored yet")
	b.Write(" And add a test.")
	b.SendField()
	b.SendField()
	b.Script("release()")
	b.Until("posts.length >= 2")
	b.showChanges() // it waits for all earlier requests
	r.wantMail("fixer", "1:The first.,1:And add a test.")
	b.drafts("")
}

// Rules: WEB-11.3
func TestDraftOfAClosedOrRemovedMessageStaysOnTheFirstPage(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.send("docs", "ann", "Shall I go on?")
	r.send("fixer", "ann", "Shall I stop?")
	b := r.openSteered("/")
	for _, row := range []string{"Shall I go on?", "Shall I stop?"} {
		b.SelectRow(row)
		b.typeAtOnce("aNo")
	}

	r.markDone(1)
	_, err := r.page.Unsend(t.Context(), 2, "fixer")
	r.must(err)
	reload := func() { run(b, chromedp.Reload()); b.holdUpdates() }
	for _, look := range []func(){b.showChanges, reload} {
		look()
		b.wantNow("document.getElementById('letter-1')?.innerText.includes('This message is closed.')")
		b.wantNow("document.getElementById('letter-2')?.innerText.includes('#2 was taken back or deleted.')")
		b.drafts("2=No,1=No")
	}

	run(b, chromedp.Focus("#letter-2 textarea"))
	b.await(b.SendField)
	b.seeDialog("Nothing was sent, because #2 was taken back or deleted.")
	b.await(func() { b.ClickOn("Send it as a new message") })
	r.wantMail("fixer", "0:No")
	b.drafts("1=No")
}

// Rules: WEB-5.6, WEB-11.3
func TestAnswerToARemovedMessageCanBeSentFromItsPage(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.send("fixer", "ann", "Shall I stop?")
	b := r.openSteered("/item?id=1")
	_, err := r.page.Unsend(t.Context(), 1, "fixer")
	r.must(err)

	b.answer("No")
	b.seeDialog("#1 was taken back or deleted")
	b.ClickOn("Send it as a new message")
	b.SeeNotice("Your message was sent to fixer.")
	b.Until("location.pathname === '/'")
	r.wantMail("fixer", "0:No")
}

// Rules: WEB-9.2, WEB-11.1
func TestFieldKeepsAQuestionThatTheUserHasSetOutToAnswer(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	b := r.openSteered("/agent?name=fixer")

	for _, enterField := range []func(){
		func() { b.Shortcut("a") },
		func() { run(b, chromedp.Click("#talk > .write textarea")) },
		func() { run(b, chromedp.Focus("#talk > .write [data-re]")); run(b, chromedp.KeyEvent(kb.Tab)) },
	} {
		first := b.asks("May I reformat the README?")
		b.passTime(2 * time.Second)
		enterField()
		r.reply(first, "from a terminal")
		second := b.asks("May I force-push main?")
		b.passTime(time.Minute)
		b.wantTarget(first)

		r.reply(second, "no")
		b.visit("/agent?name=fixer")
		b.holdUpdates()
	}
}

// Rules: WEB-9.7
func TestDoubleClickDoesNotAnswerTheNextQuestionOfThePage(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.question("fixer", "ann", "May I reformat the README?")
	r.question("fixer", "ann", "May I force-push main?")
	b := r.openSteered("/agent?name=fixer")
	b.answer("yes")

	r.reply(1, "from a terminal")
	b.await(func() { b.ClickOn("Send it as the answer to #1") })
	b.Script("document.querySelector(':modal [action] button').dispatchEvent(new MouseEvent('click', {bubbles: true, cancelable: true, detail: 2}))")
	b.settle()
	r.wantMail("fixer", "1:from a terminal")
	b.seeDialog("Answer #1 anyway")
}

// Rules: WEB-3.2
func TestEachSentenceArrivesOnceAfterALostConnection(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	b := r.openSteered("/agent?name=fixer")
	sendTwice := func(failure, first, second string) {
		t.Helper()
		b.Script("window.working = fetch; fetch = " + failure + "; 0")
		b.Write(first)
		b.SendField()
		b.See("#notices", "did not answer")
		b.Script("fetch = working; 0")
		b.Write(second)
		b.SendField()
		b.See("#notices", "was sent")
		b.drafts("")
	}

	b.Shortcut("a")
	sendTwice("(to, options) => working(to, options).then(() => Promise.reject())", "Merge it.", " Then tag it.")
	r.wantMail("fixer", "0:Merge it.,0:Then tag it.")
	sendTwice("() => Promise.reject()", "Deploy it,", " but not today.")
	r.wantMail("fixer", "0:Merge it.,0:Then tag it.,0:Deploy it, but not today.")
}

// Rules: WEB-3.2
func TestOnlyAnExtendedDraftLosesItsBeginning(t *testing.T) {
	r := newRig(t)
	send := func(draft, to, text string) string { return r.press("send", "once", draft, "to", to, "text", text) }

	send("first", "fixer", "No")
	send("first", "fixer", "Now test it.")
	inOrder(t, send("first", "fixer", "Now test it.\nThen push."), "only the rest")
	inOrder(t, send("first", "fixer", "Now test it.\nThen push. "), "was not repeated")
	send("second", "fixer", "Now test it.\nThen push. Thanks.")
	r.wantMail("fixer", "0:No,0:Now test it.,0:Then push.,0:Now test it.\nThen push. Thanks.")

	send("comma", "deployer", "Deploy it")
	send("comma", "deployer", "Deploy it, but slowly")
	send("version", "deployer", "Use v1")
	send("version", "deployer", "Use v1.2")
	r.wantMail("deployer", "0:Deploy it,0:but slowly,0:Use v1,0:Use v1.2")

	send("third", "docs", "Stop.")
	send("third", "release", "Stop. Now.")
	r.wantMail("release", "0:Stop. Now.")
}
