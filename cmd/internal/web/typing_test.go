package web

import (
	"fmt"
	"testing"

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
	b.ClickOn("Send it anyway") // the agent still waits for another answer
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
