package web

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/tundish-go/tundish/internal/test/short"
)

// settle waits until a steered browser has shown the response to each of its requests.
func (b *browser) settle() {
	b.Helper()
	b.Until("shown === begun && !document.querySelector('#confirm:not([open])')") // a closed dialog's event is still to come
}

// pressEach presses keys in a steered browser, and lets each take effect before the next.
func (b *browser) pressEach(keys ...string) {
	b.Helper()
	for _, key := range keys {
		b.Press(key)
		b.settle()
	}
}

func (b *browser) typeEach(text string) {
	b.Helper()
	b.pressEach(strings.Split(text, "")...)
}

// seeDialog waits for a modal dialog that has a text.
func (b *browser) seeDialog(text string) {
	b.Helper()
	b.See(":modal", text)
}

// onPhone gives the tab a narrow touch screen.
func (b *browser) onPhone() {
	b.Helper()
	run(b, chromedp.EmulateViewport(390, 900, chromedp.EmulateMobile, chromedp.EmulateTouch))
}

// answerTooLate sends "yes" to alpha's question, which has just been answered from a terminal. alpha is now waiting for
// the answer to a dangerous one.
func (b *browser) answerTooLate() {
	b.Helper()
	b.SelectRow("May I reformat")
	b.typeAtOnce("ayes")
	b.reply(1, "from a terminal")
	b.question("alpha", "ann", "May I force-push main?")
	b.await(b.SendField)
	b.settle()
}

func twoQuestions(t *testing.T) *browser {
	t.Helper()
	short.Skip(t)
	r := newRig(t)
	r.question("alpha", "ann", "May I reformat the README?")
	r.question("beta", "ann", "May I rename the module?")
	return r.openSteered("/")
}

// Rules: WEB-3.13, WEB-9.7, WEB-11.3
func TestTypingAfterALeftDialogGoesToTheNextField(t *testing.T) {
	b := twoQuestions(t)
	b.answerTooLate()
	b.pressEach("Escape", "j", "Tab")
	b.typeEach("no keep it")

	b.wantMail("alpha", "1:from a terminal")
	b.wantNow("document.querySelector('#letter-2 textarea').value === 'no keep it'")
	b.showChanges()
	b.drafts("1=yes,2=no keep it")
	b.See("#letter-1", "This message is closed.")
}

// Rules: WEB-3.13, WEB-7.2
func TestTabAndEnterAfterALeftDialogSendTheSelectedDraft(t *testing.T) {
	b := twoQuestions(t)
	b.SelectRow("May I rename")
	b.typeAtOnce("ano")
	b.answerTooLate()
	b.pressEach("Escape", "j", "a", "Tab", "Enter")

	b.wantMail("alpha", "1:from a terminal")
	b.wantMail("beta", "2:no")
}

// Rules: WEB-3.7, WEB-3.13, WEB-7.5
func TestTypingDeclinesNoQuestion(t *testing.T) {
	b := twoQuestions(t)
	b.SelectRow("May I reformat")
	b.pressEach("d", "Escape", "Tab")
	b.typeEach("do it")
	b.wantMail("alpha", "")
	b.wantNow("document.querySelector('#letter-1 textarea').value === 'do it'")

	b.pressEach("Escape", "d", "j", " ", "Enter")
	b.wantNow("document.querySelector(':modal')?.contains(document.activeElement)")
	b.pressEach("Tab")
	b.typeEach("no just add it") // its first space goes back
	b.wantNow("!document.querySelector(':modal')")
	b.wantSelected("letter-1")
	b.wantMail("alpha", "")
	b.wantMail("beta", "")

	b.pressEach("Escape", "d", "Tab", "Tab", "Enter")
	b.wantMail("alpha", "1:"+declinedAnswer)
	b.wantNow("!document.querySelector('.notice form')") // nothing can undo that
}

// Rules: WEB-3.13
func TestRepeatedActionOpensOneDialog(t *testing.T) {
	b := twoQuestions(t)
	b.SelectRow("May I reformat")
	b.Script("{ const form = document.querySelector('#letter-1 [data-dismisses]'); form.requestSubmit(); form.requestSubmit() }") // both before a response
	b.seeDialog("alpha waits for your answer")
	b.passTime(time.Minute)
	b.wantNow("!document.querySelector('.notice')")

	b.Press("Escape")
	b.SeeNotice("it was not confirmed")
	b.wantNow("!document.querySelector(':modal')")
	b.wantMail("alpha", "")
}

// Rules: WEB-3.13
func TestDialogDoesNotSendAReplacedDraft(t *testing.T) {
	b := twoQuestions(t)
	b.answerTooLate()
	b.seeDialog("You wrote this as an answer to #1: “May I reformat the README?”")
	b.Script("document.querySelector('#letter-1 textarea').value = 'no, wait'") // as another tab would
	b.ClickOn("Answer #1 anyway")
	b.SeeNotice("the draft has changed")
	b.wantMail("alpha", "1:from a terminal")
}

// Rules: WEB-3.7, WEB-3.13
func TestClickAsksBeforeItDeclinesAQuestion(t *testing.T) {
	b := twoQuestions(t)
	b.SelectRow("May I reformat")
	b.typeAtOnce("aUse 8080")
	b.passTime(time.Minute)
	b.await(func() { run(b, chromedp.MouseClickXY(b.point("#letter-1 .do button"))) })
	b.wantMail("alpha", "")
	b.wantNow("document.querySelector(':modal')?.innerText.includes('alpha waits for your answer to #1')")

	behind := b.middleOf("#letter-2 .do button")
	b.Script("posts.length = 0")
	run(b, chromedp.MouseClickXY(behind[0], behind[1]))
	b.pressEach("Escape")
	b.wantNow("!posts.length")
	b.drafts("1=Use 8080")
}

// Rules: WEB-3.7, WEB-7.3
func TestTapBesideAnswerDeclinesNothing(t *testing.T) {
	b := twoQuestions(t)
	b.onPhone()
	b.visit("/agent?name=alpha")
	b.holdUpdates()
	b.passTime(time.Minute)

	b.Script("window.isTapped = false; addEventListener('click', () => { isTapped = true }, {capture: true})")
	b.tapAt(run(b, chromedp.Evaluate[[]float64]("(r => [r.right + 6, r.y + r.height/2])(document.querySelector('#letter-1 [data-re]').getBoundingClientRect())")))
	b.Until("isTapped")
	b.settle()
	b.wantMail("alpha", "")
	b.wantNow("document.querySelector('#letter-1 [data-re]').offsetHeight >= 44")
}

// Rules: WEB-7.3
func TestTapOnARowThatHasJustMovedDoesNothing(t *testing.T) {
	b := twoQuestions(t)
	b.question("gamma", "ann", "May I delete the bucket?")
	b.onPhone()
	b.showChanges()
	b.passTime(time.Minute)
	b.Script("window.taps = 0; addEventListener('mouseup', () => { taps++ }, {capture: true})")
	secondField := b.middleOf("#letter-2 textarea")

	b.reply(1, "from a terminal")
	b.showChanges()
	b.tapAt(secondField)
	b.Until("taps === 1")
	b.wantSelected("")
	b.tap("#letter-2 .do button")
	b.Until("taps === 2")
	b.settle()
	b.wantNow("!posts.length")

	b.passTime(time.Second)
	b.showChanges() // an update that moves nothing holds back no tap
	b.tapAt(secondField)
	b.Until("document.activeElement.matches('#letter-3 textarea')")
}

// Rules: WEB-7.3
func TestLinkThatHasJustMovedStillOpensItsPage(t *testing.T) {
	b := twoQuestions(t)
	b.onPhone()
	b.reply(1, "from a terminal")
	b.showChanges()
	b.tap("#letter-2 a.who")
	b.Until("location.pathname === '/agent'")
}

// Rules: WEB-9.7
func TestAnswerToOneMessageIsNotOfferedAsTheAnswerToAnother(t *testing.T) {
	r := newRig(t)
	closed, removed := r.question("fixer", "ann", "May I reformat?").ID, r.send("fixer", "ann", "May I stop?")
	open := r.send("fixer", "ann", "The docs are built.")
	r.reply(closed, "from a terminal")
	_, err := r.page.Unsend(t.Context(), removed, "fixer")
	r.must(err)
	r.question("fixer", "ann", "May I force-push main?")

	for _, message := range []int64{closed, removed, open} {
		question := r.press("reply", "item", fmt.Sprint(message), "to", "fixer", "open", "yes", "text", "yes")
		inOrder(t, question, "Nothing was sent", "May I force-push main?")
		lacks(t, question, "as the answer")
	}
	inOrder(t, r.press("send", "to", "fixer", "text", "yes"), "Send it as the answer to #5")
}

// Rules: WEB-7.4, WEB-9.2, WEB-9.7, WEB-11.3
func TestConversationKeepsAnAnswerForTheQuestionThatHasJustClosed(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	b := r.openSteered("/agent?name=fixer")
	first := b.asks("May I reformat the README?")
	b.passTime(2 * time.Second)
	r.reply(first, "from a terminal")
	b.asks("May I force-push main?")

	b.answer("yes")
	b.seeDialog("#1 from fixer has been closed meanwhile")
	b.pressEach("Escape")
	b.visit("/agent?name=fixer")
	b.holdUpdates()
	b.drafts("1=yes")

	b.ClickOn("Write a new message")
	b.SelectRow("May I reformat")
	b.Shortcut("a")
	b.wantTarget(first)
}

// Rules: WEB-3.9, WEB-3.13
func TestDialogAsksAgainAboutAJobThatHasChanged(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.jobWithAttempts(3)
	b := r.openSteered("/item?id=1")
	b.ClickOn("Cancel this job")
	b.seeDialog("will be deleted for good")

	r.runAndFail(1, "half were charged")
	b.ClickOn("Cancel the job")
	b.seeDialog("half were charged")
	b.wantNow("document.activeElement.matches('#wording')")
	b.ClickOn("Cancel the job")
	b.SeeNotice("job 1 had used 1 attempt in night")
	b.wantNow("location.pathname === '/queue'")
}
