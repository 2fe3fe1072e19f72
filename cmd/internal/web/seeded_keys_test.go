package web

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/test/short"
)

// keyMix is a user who presses keys without looking at the page, while agents' questions arrive and close.
type keyMix struct {
	*browser
	random *rand.Rand
	agents []string
	// typedFor has the message whose field took each letter, or 0 for a new message. No letter is typed twice.
	typedFor map[rune]int64
	steps    []string // what has happened so far, for a failure's message
	lastID   int64    // of the last message that was checked

	answers, declines int
}

// watchDialogs keeps the user on one page, and records the text of each modal dialog in which they decline a question.
const watchDialogs = `window.declined = ''
	document.getElementById('head').inert = true
	addEventListener('click', event => {
		if (event.target.closest('a[href]')) event.preventDefault()
		if (event.target.textContent === 'Decline the question') declined += event.target.closest(':modal')?.innerText ?? ''
	}, {capture: true})`

// replaceQuestions answers each question from a terminal, and lets each agent ask its next.
func (m *keyMix) replaceQuestions() {
	blocking, err := m.page.BlockingQuestions(m.Context())
	m.must(err)
	for _, question := range blocking {
		m.reply(question.ID, "from a terminal")
	}
	for _, agent := range m.agents {
		m.steps = append(m.steps, fmt.Sprintf("(%s asks #%d)", agent, m.question(agent, "ann", "May I?").ID))
	}
}

func (m *keyMix) press(key string) {
	m.steps = append(m.steps, fmt.Sprintf("%q", key))
	switch key {
	case "Ctrl+Enter":
		m.SendField()
	case "letter":
		letter := '一' + rune(len(m.typedFor))
		m.typedFor[letter] = run(m.browser, chromedp.Evaluate[int64]("Number(document.activeElement.form?.elements.namedItem('item')?.value ?? 0)"))
		m.Press(string(letter))
	default:
		m.Press(key)
	}
	m.settle()
	m.checkMail()
}

// checkMail checks the messages that the agents have received since its last call.
func (m *keyMix) checkMail() {
	thread, err := m.inbox.Conversation(m.Context(), app.Conversation{Who: "ann"})
	m.must(err)
	for _, l := range thread.Letters {
		if l.ID <= m.lastID || l.From != "ann" {
			continue
		}
		m.lastID = l.ID

		if l.Text == declinedAnswer {
			m.declines++
			if !strings.Contains(run(m.browser, chromedp.Evaluate[string]("declined")), fmt.Sprintf("#%d:", l.Re)) {
				m.report("#%d was declined without a confirmed dialog", l.Re)
			}
		}
		for _, letter := range regexp.MustCompile(`\p{Han}`).FindAllString(l.Text, -1) {
			m.answers++
			if meant := m.typedFor[[]rune(letter)[0]]; meant != 0 && meant != l.Re {
				m.report("text that was typed for #%d has answered #%d", meant, l.Re)
			}
		}
	}
}

func (m *keyMix) report(format string, args ...any) {
	m.Errorf("%s, after %s", fmt.Sprintf(format, args...), strings.Join(m.steps[max(0, len(m.steps)-12):], " "))
}

// round begins to answer or decline a question, and goes on with random keys. Before any key, the questions may change.
func (m *keyMix) round() {
	m.press("Escape")
	m.passTime(2 * time.Second)
	m.showChanges()
	m.Script(fmt.Sprintf("[...document.querySelectorAll('.blocks a:is(.who, [data-re])')].at(%d)?.focus()", -m.random.IntN(2)))

	keys := []string{"a", "letter", "Ctrl+Enter"}
	if m.random.IntN(4) == 0 {
		keys = []string{"d"}
	}
	others := []string{"Tab", "Tab", "Tab", "Tab", "Tab", " ", " ", "Enter", "Enter", "Escape", "j", "k", "letter", "Ctrl+Enter"}
	for range 6 {
		keys = append(keys, others[m.random.IntN(len(others))])
	}
	for _, key := range keys {
		if m.random.IntN(5) == 0 {
			m.replaceQuestions()
		}
		m.press(key)
	}
}

// Rules: WEB-3.7, WEB-3.13, WEB-9.7
func TestRandomKeysNeitherMisdirectAnAnswerNorDeclineUnasked(t *testing.T) {
	short.Skip(t)
	for seed, page := range []struct {
		path   string
		agents []string
	}{{"/", []string{"alpha", "beta"}}, {"/agent?name=alpha", []string{"alpha"}}} {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r := newRig(t)
			m := &keyMix{browser: r.openSteered(page.path), random: rand.New(rand.NewPCG(uint64(seed), 0)), agents: page.agents, typedFor: map[rune]int64{}}
			m.Script(watchDialogs)
			m.replaceQuestions()
			for range 15 {
				m.round()
			}
			t.Logf("%d letters were sent, and %d questions declined", m.answers, m.declines)
			if m.answers == 0 {
				t.Error("the keys have sent nothing")
			}
		})
	}
}
