package web

import (
	"fmt"
	"math/rand/v2"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/test/short"
)

// mix is a user who works on the pages while agents and a terminal change what they show. The user knows only what has
// been on the screen, and each change may reach that at once, later or never.
type mix struct {
	*browser
	random *rand.Rand
	// things has what each mark in a text stands for.
	things   map[string]thing
	messages []int64
	checked  int // the requests that were compared with what the user meant
}

// thing is a message from an agent, or else that agent. The zero value is nothing that the user can act on.
type thing struct {
	agent   string
	message int64
}

// change lets a message arrive or close, or an agent stop.
func (m *mix) change() {
	mark := fmt.Sprintf("mark%d.", len(m.things)+1)
	writer := fmt.Sprint("agent", m.random.IntN(2))
	switch m.random.IntN(7) {
	case 0, 1, 2:
		m.messages = append(m.messages, m.send(writer, "ann", mark))
		m.things[mark] = thing{writer, m.messages[len(m.messages)-1]}
	case 3, 4:
		m.messages = append(m.messages, m.question(writer, "ann", mark).ID)
		m.things[mark] = thing{writer, m.messages[len(m.messages)-1]}
	case 5:
		agent := fmt.Sprint("agent", 1+m.random.IntN(3))
		m.rest(agent, fmt.Sprint("/src/repository", m.random.IntN(3)), mark)
		m.things[mark] = thing{agent: agent}
	case 6:
		if len(m.messages) > 0 {
			m.reply(m.messages[m.random.IntN(len(m.messages))], "from a terminal")
		}
	}
}

// changeSometimes makes up to two changes, and holds back the update half of the time.
func (m *mix) changeSometimes() {
	for range m.random.IntN(3) {
		m.change()
	}
	if m.random.IntN(2) == 0 {
		m.showChanges()
	}
}

// answerMostQuestions keeps the list short enough for the user to reach its other rows.
func (m *mix) answerMostQuestions() {
	blocking := m.blocking()
	for _, question := range blocking[:max(0, len(blocking)-1)] {
		m.reply(question.ID, "from a terminal")
	}
}

func (m *mix) blocking() []app.Letter {
	blocking, err := m.page.BlockingQuestions(m.Context())
	m.must(err)
	return blocking
}

// read returns what the user takes an element for, by its text.
func (m *mix) read(element string) thing {
	text := run(m.browser, chromedp.Evaluate[string](element+"?.innerText ?? ''"))
	return m.things[regexp.MustCompile(`mark\d+\.`).FindString(text)]
}

const (
	selectedRow = "document.activeElement.closest('[data-row]')"
	rowAfterIt  = "(rows => rows[rows.indexOf(" + selectedRow + ") + 1])([...document.querySelectorAll('[data-row]:not(.gone)')].filter(row => row.checkVisibility()))"
)

// check does something that may submit a form, which must then name what the user means. It reports whether the page
// says that the action was done.
func (m *mix) check(how string, meant thing, do func()) (isDone bool) {
	m.Helper()
	m.Script(`document.querySelector('.notice')?.remove(); posts.length = 0
		window.isSubmitted = false; addEventListener('submit', () => { isSubmitted = true }, {once: true})`)
	do()
	m.Until("!isSubmitted || posts.length")

	for _, post := range run(m.browser, chromedp.Evaluate[[]string]("posts")) {
		_, query, _ := strings.Cut(post, "?")
		fields, err := url.ParseQuery(query)
		m.must(err)
		named := thing{agent: fields.Get("to")}
		if fields.Has("item") {
			named = thing{meant.agent, parseIDs(fields["item"])[0]}
		} else if entry := strings.Fields(fields.Get("entry")); len(entry) > 1 {
			named.agent = strings.TrimPrefix(entry[1], "key-")
		}
		if named != meant {
			m.Errorf("%s: the user means %v, but the form names %v", how, meant, named)
		}
		m.checked++
	}
	m.Script("document.querySelector(':modal')?.close()") // the user confirms nothing
	m.settle()
	return run(m.browser, chromedp.Evaluate[bool]("/^(Done with|Set aside|Your (answer|message))/.test(document.querySelector('.notice')?.innerText)"))
}

func (m *mix) isTyping() bool {
	return run(m.browser, chromedp.Evaluate[bool]("document.activeElement.matches('textarea')"))
}

// pressDone presses d, which must not end any agent's wait.
func (m *mix) pressDone(how string, meant thing) (isDone bool) {
	before := len(m.blocking())
	isDone = m.check(how, meant, func() { m.Shortcut("d") })
	if len(m.blocking()) != before {
		m.Errorf("%s: a key has declined a question", how)
	}
	return isDone
}

// sendField sends the field that has the focus. If the page asks first, the user discards the text.
func (m *mix) sendField(how string, meant thing) (isDone bool) {
	waiting := slices.DeleteFunc(m.blocking(), func(l app.Letter) bool { return l.From != meant.agent })
	isAnswer := slices.ContainsFunc(waiting, func(l app.Letter) bool { return l.ID == meant.message })

	isDone = m.check(how, meant, m.SendField)
	if isDone && len(waiting) > 0 && !isAnswer {
		m.Errorf("%s: %s goes on waiting, and the user was not told", how, meant.agent)
	}
	if !isDone {
		m.Script("document.activeElement.select(); document.execCommand('delete')")
	}
	return isDone
}

// selectAny selects one of the first rows, or one of the last, which are events.
func (m *mix) selectAny() thing {
	m.Script("document.querySelector('[data-row]:not(.gone) a').focus()")
	steps := m.random.IntN(6)
	if m.random.IntN(5) == 0 {
		m.Script("[...document.querySelectorAll('[data-row]:not(.gone) a')].findLast(link => link.checkVisibility()).focus()")
		m.Shortcut("k")
		steps = 0
	}
	for range steps {
		m.Shortcut("j")
	}
	return m.read(selectedRow)
}

// useKeys acts on a row, and then without another look on the one that followed it.
func (m *mix) useKeys() {
	defer run(m.browser, chromedp.KeyEvent(kb.Escape)) // it leaves a field that still has the focus
	meant := m.selectAny()
	for _, how := range []string{"on the selected row", "on the next row"} {
		if meant == (thing{}) {
			return
		}
		m.changeSometimes()
		answers := m.random.IntN(3) == 0
		if answers {
			m.Shortcut("a")
			if !m.isTyping() { // the row has gone, or has no field
				return
			}
			m.changeSometimes()
			m.Write("ok")
			m.changeSometimes()
		}

		next := m.read(rowAfterIt)
		m.change() // the page learns of this only from the action's response
		act, key := m.pressDone, "d "
		if answers {
			act, key = m.sendField, "a "
		}
		if !act(key+how, meant) || m.isTyping() {
			return
		}
		run(m.browser, chromedp.KeyEvent(kb.Escape)) // after a send, the next key would count as text
		meant = next
	}
}

// followLink opens a row's page, and answers there. On the way to an agent, the user may stay long enough to see
// that the field has taken a question.
func (m *mix) followLink() {
	meant := m.selectAny()
	m.changeSometimes()
	if meant == (thing{}) || m.read(selectedRow) == (thing{}) { // the row may have gone
		return
	}
	m.change()
	m.openSelected()

	m.Shortcut("a")
	m.changeSometimes()
	if m.random.IntN(2) == 0 {
		m.passTime(2 * time.Second)
		if shown := m.read("document.querySelector('#talk .write')"); meant.message == 0 && shown.message != 0 {
			meant = shown
		}
	}
	m.Write("ok")
	m.changeSometimes()
	m.passTime(2 * time.Second)
	m.sendField("after a link", meant)

	m.visit("/")
	m.holdUpdates()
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
	meant := m.read("chosen.closest('[data-row]')")

	m.changeSometimes()
	m.check("with the pointer", meant, func() { run(m.browser, chromedp.MouseClickXY(at[0], at[1])) })
	run(m.browser, chromedp.MouseEvent("mouseMoved", 0, 0))
	m.Until("!document.querySelector('main :hover')")
}

// Rules: WEB-3.7, WEB-7.2, WEB-7.4, WEB-9.2, WEB-9.7, WEB-11.2, WEB-11.4
func TestEachRequestNamesWhatTheUserHasSeen(t *testing.T) {
	short.Skip(t)
	for seed := range uint64(2) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r := newRig(t)
			m := &mix{browser: r.openSteered("/"), random: rand.New(rand.NewPCG(seed, 0)), things: map[string]thing{}}
			m.messages = append(m.messages, m.send("agent0", "ann", "The page has a row."))
			for range 6 {
				m.change()
			}

			ways := []func(){m.useKeys, m.useKeys, m.followLink, m.usePointer}
			for range 30 {
				m.answerMostQuestions()
				m.change()
				m.showChanges()
				ways[m.random.IntN(len(ways))]()
			}
			if m.checked < 10 {
				t.Errorf("only %d requests were made", m.checked)
			}
		})
	}
}

// steeredScreen is a steered browser as a screen, so that its updates are merged into the page that it shows.
type steeredScreen struct{ *browser }

func (s steeredScreen) openPage(path string) {
	s.visit(path)
	s.holdUpdates()
}

const formButtons = `[...(document.querySelector(':modal') ?? document).querySelectorAll('form[action^="/do/"] button')]`

func (s steeredScreen) labels() []string {
	return run(s.browser, chromedp.Evaluate[[]string](formButtons+".filter(button => button.checkVisibility()).map(button => button.textContent)"))
}

func (s steeredScreen) clickButton(label string) {
	s.Script(`posts.length = 0; window.isBefore = true; window.isLeaving = false; navigation.onnavigate = () => { isLeaving = true }`)
	s.Script(fmt.Sprintf("%s.find(button => button.checkVisibility() && button.textContent === %q).click()", formButtons, label))
	s.Until("window.isBefore ? posts.length && !isLeaving : document.readyState === 'complete'")
}

func (s steeredScreen) isQuestion() bool {
	return run(s.browser, chromedp.Evaluate[bool]("document.querySelector(':modal') !== null"))
}

// Rules: WEB-3.9
func TestEachActionInABrowserReachesOnlyTheVersionThatTheUserHasSeen(t *testing.T) {
	short.Skip(t)
	r := newRig(t)
	runVersionMix(r, steeredScreen{r.openSteered("/")}, 0, 40)
}
