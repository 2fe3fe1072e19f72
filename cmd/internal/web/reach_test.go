package web

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	"github.com/tundish-go/tundish/internal/test/short"
)

// Rules: WEB-3.3, WEB-7.2
func TestPromptsCanBeReadWholeAndToldApart(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	for _, end := range []string{"Deploy to staging.", "Deploy to production."} {
		r.stopped("web", "ses", strings.Repeat("Read the rules.\n", 30)+end)
	}
	id := r.prompts[1][len(r.prompts[1])-8:]
	b := r.open()
	b.visit("/outbox")
	b.SelectRow(id)

	b.Script("window.text = document.activeElement.closest('li').querySelector('.text')")
	b.Until("text.clientHeight < text.scrollHeight")
	run(b, chromedp.Click("li:focus-within summary"))
	b.Until("text.clientHeight === text.scrollHeight")
	b.Script("text.closest('li').querySelector('button').click()")
	b.See("#question", "The prompt "+id)
	b.See("#question pre", "Deploy to production.")
}

// Rules: WEB-2.4
func TestCountOfDeadJobsLeadsToThem(t *testing.T) {
	r := newRig(t)
	r.jobs(120)
	for job := range int64(60) {
		r.pull("night", "worker")
		r.fail(job+1, strings.Repeat("Reading the code. ", 40)+fmt.Sprint("error number ", job+1, "."))
	}
	for _, path := range []string{"/", "/queue?name=todo"} {
		inOrder(t, r.get(path), `<a href="/queue?dead=night&amp;name=todo">60 dead</a>`)
	}

	page := r.get("/queue?name=todo&dead=night")
	inOrder(t, page, `id="item-60"`, "Deliver again", "error number 60.", `id="item-11"`, `href="/queue?before=11&amp;dead=night&amp;name=todo"`)
	lacks(t, page, `id="item-61"`, `id="item-10"`, strings.Repeat("Reading the code. ", 20))

	page = r.click(r.get("/queue?name=todo&dead=night&before=11"), "Deliver again")
	inOrder(t, page, "Job 10 of todo", `id="item-9"`, `id="item-1"`)
	lacks(t, page, `id="item-10"`, ">Older<")
}

// Rules: WEB-9.5
func TestMessageShowsItsAnswers(t *testing.T) {
	r := newRig(t)
	r.question("fixer", "ann", "May I merge?")
	r.reply(1, "Only after the review.")
	r.reply(2, "Who reviews it?")
	r.reply(3, "Bob does.")
	inOrder(t, r.get("/item?id=1"), "May I merge?", "Answer from you", `href="/item?id=2"`, "Only after the review.", "This message is closed.")
	lacks(t, r.get("/item?id=1"), "Bob does.")
}

// Rules: WEB-13.3
func TestLinksLeadToTheHistory(t *testing.T) {
	r := newRig(t)
	inOrder(t, r.get("/agent?name=fixer"), `<a href="/history">History</a></nav>`, `<a href="/history?name=fixer">History</a>`)
}

// Rules: WEB-3.10, WEB-3.13
func TestActionLeavesNoQuestionOrErrorForBackAndReload(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.jobs(60)
	b := r.openSteered("/queue?name=todo")
	b.Script("window.entries = history.length; document.querySelector('#item-20 button').scrollIntoView({block: 'center'})")
	b.await(func() { b.Script("document.querySelector('#item-20 button').click()") })
	b.ClickOn("Cancel the job")
	b.SeeNotice("was cancelled")
	b.wantNow("!document.getElementById('item-20') && scrollY > 0")

	b.await(func() { b.Script("document.querySelector('#item-21 button').click()") })
	r.click(r.press("cancel", "item", "21"), "Cancel the job")
	b.ClickOn("Cancel the job")
	b.SeeNotice("there is no item 21")
	b.wantNow("history.length === entries && location.pathname === '/queue'")
}

// Rules: WEB-6.5
func TestSearchFindsIDsAndSaysWhatItCovers(t *testing.T) {
	r := newRig(t)
	r.jobs(2)
	inOrder(t, r.get("/queue?find=+task+2+"), `id="item-2"`)
	inOrder(t, r.get("/queue?name=todo&find=%232"), `id="item-2"`)
	inOrder(t, r.get("/queue?name=todo&find=passed"), "No item has this text.", "It does not cover the results and errors of jobs")
}

// middleOf returns the coordinates of the middle of an element.
func (b *browser) middleOf(selector string) []float64 {
	b.Helper()
	return run(b, chromedp.Evaluate[[]float64](fmt.Sprintf("(r => [r.x + r.width/2, r.y + r.height/2])(document.querySelector(%q).getBoundingClientRect())", selector)))
}

// tap touches the middle of an element.
func (b *browser) tap(selector string) {
	b.Helper()
	b.tapAt(b.middleOf(selector))
}

func (b *browser) tapAt(at []float64) {
	b.Helper()
	run(b, chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, input.DispatchTouchEvent, input.DispatchTouchEventParams{Type: "touchStart", TouchPoints: []*input.TouchPoint{{X: at[0], Y: at[1]}}})
		if err != nil {
			return err
		}
		_, err = cdp.Call(ctx, t, input.DispatchTouchEvent, input.DispatchTouchEventParams{Type: "touchEnd", TouchPoints: []*input.TouchPoint{}})
		return err
	}))
}

// Rules: WEB-7.3, WEB-11.2
func TestOnAPhoneARowGoesAndTheNavigationStaysFree(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	r.send("docs", "ann", "The guide is merged")
	r.send("docs", "ann", "The index is merged")
	b := r.open()
	run(b, chromedp.EmulateViewport(380, 700, chromedp.EmulateMobile, chromedp.EmulateTouch))
	const isFree = `[...document.querySelectorAll('header a, header input, #talk .write button')].every(one => {
		const box = one.getBoundingClientRect()
		return one.contains(document.elementFromPoint(box.x + box.width/2, box.y + box.height/2))
	})`
	for path, message := range map[string]string{"/": "#letter-1", "/agent?name=docs": "#letter-2"} {
		b.visit(path)
		b.tap(message + " .do button")
		b.SeeNotice("Done with")
		b.Until("!document.querySelector('.gone') && " + isFree)
	}
}

// Rules: WEB-9.6
func TestOlderMessagesGetLiveUpdates(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	for i := range 45 {
		r.send("fixer", "ann", fmt.Sprint("step ", i))
	}
	b := r.open()
	b.visit("/agent?name=fixer")
	b.ClickOn("Show older messages")
	b.See("#letter-6", "open")
	r.markDone(6)
	b.Until("!document.querySelector('#letter-6 .unread') && document.querySelector('#older + article').id === 'letter-6'")
	b.ClickOn("Show older messages")
	b.Until("document.querySelectorAll('#thread article').length === 45")
}

// Rules: WEB-1.6
func TestPostponedJobSaysWhy(t *testing.T) {
	r := threeJobs(t)
	_, err := r.inbox.Nack(t.Context(), app.Nack{Items: []int64{2}, Subscriber: "worker"})
	r.must(err)
	r.page.Sessions.Records.RecordRunEvent(history.Event{
		At: r.clock.Now(), Kind: history.RunPaused, Queue: "todo", Items: []int64{2}, Reason: "usage limit", Until: r.clock.Now().Add(time.Minute),
	})

	const pause = "Its runner pauses until 12:01: usage limit"
	inOrder(t, r.get("/queue?name=todo"), "retrying", pause)
	inOrder(t, r.get("/item?id=2"), "published", "given back", pause)
	r.clock.at.Add(60)
	lacks(t, r.get("/item?id=2"), "pauses")
}
