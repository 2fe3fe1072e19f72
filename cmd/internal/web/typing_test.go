package web

import (
	"fmt"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/tundish-go/tundish/internal/test/short"
)

// typeAtOnce presses the keys of a text without waiting for a field, so each may act as a shortcut.
func (b *browser) typeAtOnce(text string) {
	b.Helper()
	for _, letter := range text {
		b.Shortcut(string(letter))
	}
}

// seeSelected waits until the selected row has a text.
func (b *browser) seeSelected(text string) {
	b.Helper()
	b.Until(fmt.Sprintf("document.activeElement.closest('[data-row]').innerText.includes(%q)", text))
}

// Rules: WEB-7.2
func TestTypingGoesOnInTheFieldAfterASend(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.send("fixer", "ann", "Review notes")
	r.send("fixer", "ann", "Which port?")
	b := r.open()
	b.visit("/agent?name=fixer&re=2")

	b.typeAtOnce("a8080")
	b.SendField()
	b.SeeNotice("Your answer to #2")
	b.typeAtOnce("good, thanks")
	b.drafts("null=good, thanks")
	b.SendField()
	b.SeeNotice("Your message was sent")
	r.wantMail("fixer", "2:8080,0:good, thanks")
	b.See("#letter-1 .unread", "open")
}

// threeQuestions opens the first page with a question from each of three agents, and selects the second.
func threeQuestions(t *testing.T) *browser {
	t.Helper()
	short.Skip(t)
	r := newRig(t)
	for _, agent := range []string{"first", "second", "third"} {
		r.question(agent, "ann", "May I? asks the "+agent)
	}
	b := r.openSteered("/")
	b.SelectRow("the second")
	return b
}

// typeInVain types and sends a text slowly, and checks that it has no effect but a hint.
func (b *browser) typeInVain(text, selected string) {
	b.Helper()
	b.Script("window.isSubmitted = false; addEventListener('submit', () => { isSubmitted = true })")
	for _, letter := range text {
		b.passTime(time.Second)
		b.Shortcut(string(letter))
		b.wantSelected(selected)
		b.wantNow("!document.activeElement.matches('textarea, input')")
	}
	b.SendField()
	run(b, chromedp.KeyEvent(kb.Enter))
	b.wantNow("!isSubmitted && location.pathname === '/'")
	b.wantNow("document.getElementById('notices').innerText.includes('No field takes this text')")
}

// Rules: WEB-7.5
func TestTypingOnAfterASendReachesNoOtherRow(t *testing.T) {
	b := threeQuestions(t)
	b.answer("yes")
	b.typeInVain("and", "letter-3")
	b.wantNotice("Your answer to #2") // the hint does not replace it
	b.typeInVain(" just add docs/, thank you", "letter-3")

	b.passTime(2 * time.Second)
	b.wantNow("!document.getElementById('notices').innerText.includes('No field takes this text')")
	b.answer("no")
	b.wantMail("third", "3:no")
}

// Rules: WEB-7.5
func TestTypingOnAfterAClickOnSendReachesNoOtherRow(t *testing.T) {
	b := threeQuestions(t)
	b.typeAtOnce("ayes")
	b.await(func() { run(b, chromedp.Click("#letter-2 .write button")) })
	b.typeInVain("and add docs", "letter-3")
}

// Rules: WEB-7.5
func TestAnswerToARowThatHasJustGoneReachesNoOtherRow(t *testing.T) {
	b := threeQuestions(t)
	b.reply(2, "from a terminal")
	b.showChanges()
	b.Shortcut("a")
	b.typeInVain("ok, and add docs", "")
}

// Rules: WEB-7.5
func TestTypingOnAfterThePageHasChangedReachesNoOtherRow(t *testing.T) {
	b := threeQuestions(t)
	b.Script("dispatchEvent(new Event('beforeunload'))") // the next page is slow to come
	b.typeAtOnce("aIt is ")
	b.visit("/") // holdUpdates would click
	b.typeInVain("ok, and add docs", "")

	b.visit("/")
	b.Shortcut("j")
	b.wantSelected("letter-1")
}

// Rules: WEB-7.5
func TestEscapeTabAndAClickGiveTheKeysBack(t *testing.T) {
	b := threeQuestions(t)
	for _, action := range []chromedp.Action[chromedp.Void]{chromedp.KeyEvent(kb.Escape), chromedp.KeyEvent(kb.Tab), chromedp.MouseClickXY(2, 400)} {
		b.Script("document.activeElement.blur()")
		b.Shortcut("a")
		b.typeInVain("j", "")
		run(b, action)
		b.Script("document.querySelector('#letter-1 a').focus()")
		b.Shortcut("j")
		b.wantSelected("letter-2")
	}
}

// Rules: WEB-9.2
func TestTypingOnAfterASendJoinsNoOtherDraft(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.question("fixer", "ann", "May I drop the table?")
	r.question("fixer", "ann", "May I reformat the README?")
	b := r.openSteered("/agent?name=fixer&re=1")
	b.typeAtOnce("aHm")
	b.SelectRow("May I reformat")
	b.answer("yes")

	b.wantTarget(0)
	b.typeAtOnce("go ahead")
	b.drafts("null=go ahead")
	b.SelectRow("May I drop")
	b.Shortcut("a")
	b.drafts("1=Hm")
}

// Rules: WEB-7.4, WEB-11.1
func TestAnswerIsTypedWhileTheServerIsSlow(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.send("fixer", "ann", "Add a test?")
	r.question("fixer", "ann", "May I delete the bucket?")
	b := r.open()
	b.visit("/agent?name=fixer&re=2")
	b.typeAtOnce("aNo")
	r.send("fixer", "ann", "Update the docs?") // this row comes with a live update
	b.See("#thread", "Update the docs?")

	b.Script(`const send = fetch, released = new Promise(resolve => { window.release = resolve })
		window.fetch = (to, options) => released.then(() => send(to, options)); 0`)
	b.update()
	b.SelectRow("Add a test?")
	b.typeAtOnce("aalways, and thanks")
	b.drafts("1=always, and thanks")
	b.SelectRow("Update the docs?")
	b.typeAtOnce("ajust do")
	b.See(".write", "Answers #3: Update the docs?")

	b.Script("release()")
	b.typeAtOnce(" it")
	b.SendField()
	b.ClickOn("Answer #3 anyway") // the agent still waits for another answer
	b.SeeNotice("Your answer to #3")
	r.wantMail("fixer", "3:just do it")
	for row, draft := range map[string]string{"Add a test?": "1=always, and thanks", "May I delete the bucket?": "2=No"} {
		b.SelectRow(row)
		b.Shortcut("a")
		b.drafts(draft)
	}

	b.SelectRow("just do it") // it cannot be answered
	b.typeAtOnce("ajust one more thing")
	b.drafts("null=just one more thing")
}

// Rules: WEB-7.2
func TestKeysSkipWhatIsSetAside(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.rest("beta", "/src/app", "Done.")
	r.rest("alpha", "/src/app", "Done too.") // the newest is listed first
	b := r.open()
	b.visit("/")

	b.SelectRow("alpha in app has waited")
	b.Shortcut("d")
	b.See("#aside", "1 set aside")
	b.seeSelected("beta in app has waited")
	b.Shortcut("j")
	b.Until("document.activeElement.closest('#agents')")

	b.SelectRow("beta in app has waited")
	b.Shortcut("d")
	b.See("#aside", "2 set aside")
	b.Until("document.activeElement.closest('#agents')")
}
