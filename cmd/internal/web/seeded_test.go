package web

import (
	"fmt"
	"math/rand/v2"
	"net/url"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/tundish-go/tundish/internal/test/short"
)

// watchRequests records the forms that the page submits, and counts the requests whose pages it has yet to show.
// The server's own updates go on, so a change may arrive earlier than the test shows it.
const watchRequests = `
	window.posts = []; window.begun = 0; window.shown = 0
	const send = fetch
	window.fetch = async (to, options) => {
		const number = ++begun, answer = await send(to, options), text = await answer.text()
		answer.text = async () => {
			setTimeout(() => {
				shown = number
				if (options.body) posts.push(to.split('/').pop() + '?' + options.body)
			})
			return text
		}
		return answer
	}; 0`

// mix is a user who works on the first page while it changes.
type mix struct {
	*browser
	random *rand.Rand
	// targets has the form field that names each thing, by the mark in that thing's text.
	targets  map[string]string
	messages []int64
	checked  int // the requests that were compared with a selection
}

// change lets a message arrive or close, or an agent stop, and then shows that.
func (m *mix) change() {
	number := len(m.targets) + 1
	mark := fmt.Sprintf("mark%d.", number)
	agent := fmt.Sprint("agent", m.random.IntN(4))
	switch m.random.IntN(4) {
	case 0:
		m.messages = append(m.messages, m.send("writer", "ann", mark))
		m.targets[mark] = fmt.Sprint("item=", m.messages[len(m.messages)-1])
	case 1:
		m.messages = append(m.messages, m.question("asker", "ann", mark).ID)
		m.targets[mark] = fmt.Sprint("item=", m.messages[len(m.messages)-1])
	case 2:
		m.rest(agent, fmt.Sprint("/src/repository", m.random.IntN(3)), mark)
		m.targets[mark] = agent
	case 3:
		if len(m.messages) > 0 {
			m.reply(m.messages[m.random.IntN(len(m.messages))], "from a terminal")
		}
	}

	before := run(m.browser, chromedp.Evaluate[int]("begun"))
	m.update()
	m.Until(fmt.Sprint("shown > ", before))
}

func (m *mix) changeSometimes() {
	for range m.random.IntN(3) {
		m.change()
	}
}

// targetOf returns what the user takes a row for, by its text. It is empty if there is no such row.
func (m *mix) targetOf(row string) string {
	text := run(m.browser, chromedp.Evaluate[string](row+"?.innerText ?? ''"))
	for word := range strings.FieldsSeq(text) {
		if target, isMark := m.targets[word]; isMark {
			return target
		}
	}
	return ""
}

// check does something that may submit a form. Such a form must name the target.
func (m *mix) check(target string, do func()) {
	m.Helper()
	m.Script("posts.length = 0; window.submitted = 0; addEventListener('submit', () => submitted++, {once: true})")
	do()
	m.Until("!submitted || posts.length")

	for _, post := range run(m.browser, chromedp.Evaluate[[]string]("posts")) {
		action, query, _ := strings.Cut(post, "?")
		fields, err := url.ParseQuery(query)
		m.must(err)
		named := fields.Get("to")
		if fields.Has("item") {
			named = "item=" + fields.Get("item")
		} else if entry := strings.Fields(fields.Get("entry")); len(entry) > 1 {
			named = strings.TrimPrefix(entry[1], "key-")
		}
		if named != target {
			m.Fatalf("the user has chosen %q, but the form %s names %q", target, action, named)
		}
		m.checked++
	}
}

func (m *mix) isTyping() bool {
	return run(m.browser, chromedp.Evaluate[bool]("document.activeElement.matches('textarea')"))
}

func (m *mix) useKeys() {
	m.Script("document.activeElement.blur()")
	for range 1 + m.random.IntN(7) {
		m.Shortcut("j")
	}
	target := m.targetOf("document.activeElement.closest('[data-row]')")
	if target == "" {
		return
	}

	m.changeSometimes()
	if m.random.IntN(2) == 0 {
		m.check(target, func() { m.Shortcut("d") })
		return
	}
	m.Shortcut("a")
	if !m.isTyping() { // the row has gone
		return
	}
	m.changeSometimes()
	m.Write("ok")
	m.changeSometimes()
	m.check(target, m.SendField)
	run(m.browser, chromedp.KeyEvent(kb.Escape))
}

func (m *mix) usePointer() {
	const buttons = "document.querySelectorAll('#open > [data-row]:not(.gone) .do button')"
	count := run(m.browser, chromedp.Evaluate[int](buttons+".length"))
	if count == 0 {
		return
	}
	m.Script(fmt.Sprintf("document.querySelector('.notice')?.remove(); window.chosen = %s[%d]; chosen.scrollIntoView({block: 'nearest'})", buttons, m.random.IntN(count)))
	at := run(m.browser, chromedp.Evaluate[[]float64]("(r => [r.x + r.width/2, r.y + r.height/2])(chosen.getBoundingClientRect())"))
	run(m.browser, chromedp.MouseEvent("mouseMoved", at[0], at[1]))
	m.Until("chosen.matches(':hover')")
	target := m.targetOf("chosen.closest('[data-row]')")

	m.changeSometimes()
	m.check(target, func() { run(m.browser, chromedp.MouseClickXY(at[0], at[1])) })
	run(m.browser, chromedp.MouseEvent("mouseMoved", 0, 0))
	m.Until("!document.querySelector('main :hover')")
	m.change()
}

// Rules: WEB-7.4, WEB-11.2, WEB-11.4
func TestEachRequestNamesTheRowThatWasChosen(t *testing.T) {
	short.Skip(t)
	for seed := range uint64(2) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r := newRig(t)
			m := &mix{browser: r.open(), random: rand.New(rand.NewPCG(seed, 0)), targets: map[string]string{}}
			m.screen(1280, "light")
			m.visit("/")
			m.Script(watchRequests)

			for range 6 {
				m.change()
			}
			for range 25 {
				if m.change(); m.random.IntN(3) == 0 {
					m.usePointer()
				} else {
					m.useKeys()
				}
			}
			if m.checked < 10 {
				t.Errorf("only %d requests were made", m.checked)
			}
		})
	}
}
