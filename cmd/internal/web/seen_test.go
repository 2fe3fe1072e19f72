package web

import (
	"fmt"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/tundish-go/tundish/internal/test/short"
)

// wantNow fails the test unless a JavaScript expression is true at once.
func (b *browser) wantNow(expression string) {
	b.Helper()
	if !run(b, chromedp.Evaluate[bool]("!!("+expression+")")) {
		b.Fatalf("%s is not true:\n%s", expression, run(b, chromedp.Evaluate[string]("document.body.innerText")))
	}
}

// wantSelected checks the id of the selected row, which is empty for none.
func (b *browser) wantSelected(id string) {
	b.Helper()
	if got := run(b, chromedp.Evaluate[string](selectedRow+"?.id ?? ''")); got != id {
		b.Fatalf("the selected row is %q, want %q", got, id)
	}
}

// await does something that submits a form in a steered browser, and waits until the page shows the result.
func (b *browser) await(do func()) {
	b.Helper()
	b.Script("posts.length = 0")
	do()
	b.Until("posts.length")
}

// answer presses a in a steered browser, types a text and sends it.
func (b *browser) answer(text string) {
	b.Helper()
	b.Shortcut("a")
	b.Write(text)
	b.await(b.SendField)
}

func (b *browser) wantNotice(text string) {
	b.Helper()
	b.wantNow(fmt.Sprintf("document.querySelector('.notice').textContent.includes(%q)", text))
}

// Rules: WEB-9.2
func TestLinkOfARowLeadsToItsOwnMessage(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.question("fixer", "ann", "May I reformat the README?")
	r.send("fixer", "ann", "The docs are built.")
	b := r.openSteered("/")

	b.SelectRow("May I reformat")
	r.question("fixer", "ann", "May I force-push main?")
	b.openSelected()
	b.answer("yes")
	r.wantMail("fixer", "1:yes")

	b.visit("/")
	b.holdUpdates()
	b.SelectRow("The docs are built.")
	b.openSelected()
	b.answer("ok")
	b.seeDialog("fixer waits for your answer to #3: “May I force-push main?”")
	b.await(func() { b.ClickOn("Answer #2 anyway") })
	r.wantMail("fixer", "1:yes,2:ok")
}

// Rules: WEB-7.2
func TestSelectionMovesToTheRowThatWasNext(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	for i := range 5 {
		r.send("docs", "ann", fmt.Sprint("note ", i+1))
	}
	b := r.openSteered("/")
	done := func() { b.Shortcut("d") }

	b.SelectRow("note 5")
	r.question("fixer", "ann", "May I deploy?")
	b.await(done)
	b.await(done)
	r.wantMail("fixer", "")
	b.wantNotice("Done with #4")

	r.markDone(2)
	b.await(done)
	b.wantSelected("")
	b.Shortcut("j")
	b.wantSelected("letter-1")
}

// Rules: WEB-7.2
func TestAnswerMovesOnToTheNextQuestionAlthoughAnEarlierOneHasGone(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	for _, agent := range []string{"first", "second", "third", "fourth"} {
		r.question(agent, "ann", "May I? asks the "+agent)
	}
	b := r.openSteered("/")

	b.SelectRow("the second")
	r.reply(1, "from a terminal")
	b.answer("no")
	b.passTime(2 * time.Second) // the user reads the next question
	b.answer("yes")
	r.wantMail("third", "3:yes")
	r.wantMail("fourth", "")
}

// Rules: WEB-7.2
func TestKeysGoOnFromThePlaceOfARowThatHasGone(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	for i := range 5 {
		r.question("fixer", "ann", fmt.Sprint("question ", i+1))
	}
	b := r.openSteered("/")

	b.SelectRow("question 3")
	for _, step := range []struct {
		answered  int64
		key, want string
	}{{3, "j", "letter-4"}, {4, "k", "letter-2"}} {
		r.reply(step.answered, "from a terminal")
		b.showChanges()
		b.wantSelected("")
		b.Shortcut(step.key)
		b.wantSelected(step.want)
	}
}

// Rules: WEB-3.2
func TestHeldEnterPressesAButtonOnce(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.send("docs", "ann", "The guide is merged")
	b := r.openSteered("/")
	b.Script(`window.presses = 0
		addEventListener('submit', event => { presses++; event.preventDefault(); event.stopPropagation() }, {capture: true}) // so the row stays
		document.querySelector('#letter-1 .do button').focus()`)

	b.HoldEnter()
	b.wantNow("presses === 1")
}

// Rules: WEB-3.7
func TestAckOfABlockingQuestionAsksFirst(t *testing.T) {
	r := newRig(t)
	r.question("fixer", "ann", "May I deploy?")
	question := r.press("ack", "as", "ann", "subscription", "mail:ann", "item", "1")
	r.wantMail("fixer", "")
	inOrder(t, r.click(question, "Decline the question"), "goes on with no answer")
}

// Rules: WEB-7.4, WEB-11.4
func TestEventKeepsItsLinkWhileOthersArrive(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.send("docs", "ann", "the first")
	r.send("docs", "ann", "the second")
	b := r.openSteered("/history")

	run(b, chromedp.Focus(`[aria-label="Open mail 2"]`))
	r.send("docs", "ann", "the third")
	b.showChanges()
	b.openSelected()
	b.wantNow("location.search === '?id=2'")

	b.visit("/history")
	b.holdUpdates()
	b.typeAtOnce("jjj")
	b.openSelected()
	b.wantNow("location.search === '?id=1'")
}

// Rules: WEB-3.6
func TestUndoListsAnEntryAgain(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.rest("alpha", "/src/app", "Done.")
	b := r.openSteered("/")

	b.SelectRow("alpha in app has waited")
	b.await(func() { b.Shortcut("d") })
	b.wantNotice("Undo")
	b.await(func() { b.Shortcut("u") })
	b.wantNow("document.getElementById('open').innerText.includes('alpha in app') && !document.getElementById('aside')")
}

// Rules: WEB-7.4
func TestKeyWritesToAnAgentOfTheSideList(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.rest("alpha", "/src/app", "Done.")
	r.rest("beta", "/src/app", "Done too.")
	b := r.openSteered("/agent?name=alpha")

	for _, agent := range []string{"beta", "alpha"} {
		run(b, chromedp.Focus("#agent-"+agent+" a"))
		b.Shortcut("a")
		b.wantNow("document.activeElement.matches('textarea')")
		b.Write("Hello")
		b.await(b.SendField)
		r.wantMail(agent, "0:Hello")
	}
}

// Rules: WEB-13.3
func TestHistoryOfAnUnknownNameSaysSo(t *testing.T) {
	r := newRig(t)
	r.jobs(0)
	inOrder(t, r.getWhole("/history?name=wroker"), "No agent is called wroker")
	inOrder(t, r.getWhole("/history?name=worker"), "Nothing has happened yet")
}

// Rules: WEB-7.3
func TestLinksOfTheNavigationFitAFinger(t *testing.T) {
	short.Skip(t)
	b := newRig(t).open()
	b.screen(380, "light")
	b.visit("/agent?name=fixer")
	b.wantNow("[...document.querySelectorAll('nav a')].every(link => link.offsetHeight >= 44)")
}
