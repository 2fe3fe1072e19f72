package web

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/internal/test/short"
)

// screen is what a user has in front of them. It changes only through its methods.
type screen interface {
	openPage(path string)
	showChanges()
	labels() []string // of its buttons
	clickButton(label string)
	isQuestion() bool
}

// plainScreen is a browser without scripts.
type plainScreen struct {
	r          *rig
	path, page string
}

func (s *plainScreen) openPage(path string)     { s.path, s.page = path, s.r.get(path) }
func (s *plainScreen) showChanges()             { s.openPage(s.path) }
func (s *plainScreen) clickButton(label string) { s.page = s.r.click(s.page, label) }
func (s *plainScreen) isQuestion() bool         { return strings.Contains(s.page, `id="question"`) }

func (s *plainScreen) labels() (labels []string) {
	for _, match := range regexp.MustCompile(`<button>([^<]+)</button>`).FindAllStringSubmatch(s.page, -1) {
		labels = append(labels, match[1])
	}
	return labels
}

// progress is how far a subject has got. A cancel ends a whole job, so for that, all attempts after the first are alike.
type progress struct{ exact, forCancel string }

func (p progress) forButton(label string) string {
	if strings.HasPrefix(label, "Cancel") {
		return p.forCancel
	}
	return p.exact
}

// subject is a job or a prompt that changes while the user acts on it.
type subject interface {
	// progress says how far it has got, from the test's own records. It stays the same through what is no change to a user.
	progress() progress
	change(*rand.Rand)
	renewIfFinished()
	pages() []string
	buttons() []string
}

type changingJob struct {
	*rig
	id             int64
	state          string
	runs, revivals int
}

func (j *changingJob) progress() progress {
	state := j.stateOf(j.id)
	if j.state == "dead" && state != "dead" {
		j.revivals++
	}
	j.state = state
	retrying := fmt.Sprintf("job %d is retrying after %d revivals", j.id, j.revivals)
	exact := fmt.Sprintf("job %d is %s after %d runs", j.id, state, j.runs)
	switch {
	case state == "retrying":
		return progress{retrying, retrying}
	case state == "running" && j.runs > 1:
		return progress{exact, retrying}
	}
	return progress{exact, exact}
}

func (j *changingJob) change(random *rand.Rand) {
	switch state := j.stateOf(j.id); {
	case state == "dead":
		j.unpark(j.id)
	case state != "running":
		j.pull("night", "worker")
		j.runs++
	case random.IntN(4) == 0:
		j.renew(j.id)
	case random.IntN(3) == 0:
		j.clock.at.Add(24 * 60 * 60) // its lease ends
	default:
		j.fail(j.id, "the disk is full")
	}
}

func (j *changingJob) renewIfFinished() {
	if state := j.stateOf(j.id); state == "gone" || state == "done" {
		*j = changingJob{rig: j.rig, id: j.publish("todo", "", `"another task"`)}
	}
}

func (j *changingJob) pages() []string {
	return []string{"/", "/queue?name=todo", "/agent?name=worker", fmt.Sprint("/item?id=", j.id)}
}

func (*changingJob) buttons() []string {
	return []string{"Cancel", "Cancel this job", "Ack", "Give back", "Deliver again"}
}

type changingPrompt struct{ *rig }

// entry returns the only prompt, or the zero entry.
func (p changingPrompt) entry() outbox.Entry {
	entries, err := p.prompt.List(p.Context(), "web", "ses")
	p.must(err)
	return append(entries, outbox.Entry{})[0]
}

func (p changingPrompt) progress() progress {
	e := p.entry()
	return progress{exact: fmt.Sprintf("the prompt %s is %s after %d sends, in doubt: %t", e.ID, e.Status, e.AttemptNo, e.Unknown)}
}

func (p changingPrompt) change(random *rand.Rand) {
	switch e, choice := p.entry(), random.IntN(4); {
	case e.Status == outbox.StatusPending:
		p.sendInDoubt(e.ID)
	case e.Unknown && choice < 2: // an inconclusive check
		p.changePrompt("web", "ses", e.ID, func(e *outbox.Entry) {
			e.VerifyAttempts++
			e.Status, e.Reason, e.LastError = outbox.StatusError, "unverifiable", fmt.Sprint("timeout ", e.VerifyAttempts)
		})
	case e.Status == outbox.StatusVerifying:
	case e.Unknown && choice == 2:
		p.failForGood(e.ID)
	default:
		p.resend(e.ID)
	}
}

func (p changingPrompt) renewIfFinished() {
	if p.entry().ID == "" {
		_, err := p.prompt.Accept(p.Context(), "web", "ses", "", "", "run the tests", nil)
		p.must(err)
		p.sendInDoubt(p.entry().ID)
		p.page.ForgetSurvey()
	}
}

func (changingPrompt) pages() []string { return []string{"/", "/outbox"} }

func (changingPrompt) buttons() []string {
	return []string{"Delete", "Retry", "Send again", "Check again"}
}

// versionMix is the mix for jobs and prompts. The user confirms each question, and knows only what has been on the screen.
type versionMix struct {
	*rig
	screen           screen
	random           *rand.Rand
	reached, refused int
}

func (m *versionMix) changeSometimes(s subject) {
	for range m.random.IntN(2) * (1 + m.random.IntN(4)) {
		s.change(m.random)
		s.progress() // it counts the revivals
		m.page.ForgetSurvey()
	}
}

// act opens a page, clicks one of the subject's buttons, and answers the questions that follow.
func (m *versionMix) act(s subject) {
	s.renewIfFinished()
	m.changeSometimes(s)
	m.screen.openPage(s.pages()[m.random.IntN(len(s.pages()))])
	seen := s.progress()
	if m.random.IntN(3) == 0 {
		m.changeSometimes(s)
		m.screen.showChanges()
		seen = s.progress()
	}
	labels := slices.DeleteFunc(m.screen.labels(), func(label string) bool { return !slices.Contains(s.buttons(), label) })
	if len(labels) == 0 {
		return
	}

	for label, isConfirmation := labels[m.random.IntN(len(labels))], false; ; label, isConfirmation = m.screen.labels()[0], true {
		m.changeSometimes(s)
		present := s.progress()
		m.screen.clickButton(label)

		isAsSeen := present.forButton(label) == seen.forButton(label)
		switch isReached := s.progress() != present; {
		case isReached && !isAsSeen:
			m.Errorf("%q has acted although %s. The user saw that %s", label, present.exact, seen.exact)
		case isReached:
			m.reached++
		case isConfirmation && isAsSeen:
			m.Fatalf("%q has done nothing, although still %s", label, seen.forButton(label))
		case isConfirmation:
			m.refused++
		}
		if !m.screen.isQuestion() {
			return
		}
		seen = present
	}
}

func runVersionMix(r *rig, s screen, seed uint64, actions int) {
	r.jobWithAttempts(3)
	m := &versionMix{rig: r, screen: s, random: rand.New(rand.NewPCG(seed, 0))}
	subjects := []subject{&changingJob{rig: r, id: 1}, changingPrompt{r}}
	for i := range actions {
		m.act(subjects[i%len(subjects)])
	}
	if m.reached < actions/8 || m.refused == 0 {
		r.Errorf("only %d actions were done, and %d refused", m.reached, m.refused)
	}
}

// Rules: WEB-3.9
func TestEachActionReachesOnlyTheVersionThatTheUserHasSeen(t *testing.T) {
	short.Skip(t)
	for seed := range uint64(4) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r := newRig(t)
			runVersionMix(r, &plainScreen{r: r}, seed, 80)
		})
	}
}
