package session

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
)

// letter is what has really become of a message.
type letter struct {
	isAnswered, isRemoved bool
	isNamed               bool // a line has said that it may not have arrived
	isStopped             bool // the user has stopped the turn that answered it
}

// randomUser plays a user of Claude Code, and knows what the model has seen.
type randomUser struct {
	*talk
	random  *rand.Rand
	letters map[int64]*letter // by item
	newest  int64
	steps   []string

	isInTurn   bool
	unanswered []int64 // the letters that the conversation has, but that the model has not answered
	ofTurn     []int64 // those that it has answered in this turn
	branches   int     // how many prompts were taken back
}

var (
	letterPattern = regexp.MustCompile(`letter-(\d+)\.`)
	linePattern   = regexp.MustCompile(`(may not have reached you|` + goOnWords + `) \(items? ([\d, ]+)`)
)

func (u *randomUser) failf(format string, args ...any) {
	u.Helper()
	u.Fatalf("%s\nafter: %s", fmt.Sprintf(format, args...), strings.Join(u.steps, ", "))
}

// check judges an output, and returns the letters whose text it has.
func (u *randomUser) check(output string) (printed []int64) {
	u.Helper()
	for _, match := range letterPattern.FindAllStringSubmatch(output, -1) {
		id, _ := strconv.ParseInt(match[1], 10, 64)
		if l := u.letters[id]; l.isAnswered || l.isRemoved || slices.Contains(printed, id) {
			u.failf("letter %d is printed, but is %+v", id, *l)
		}
		printed = append(printed, id)
	}

	for _, match := range linePattern.FindAllStringSubmatch(output, -1) {
		for number := range strings.SplitSeq(strings.TrimSpace(match[2]), ", ") {
			id, _ := strconv.ParseInt(number, 10, 64)
			if match[1] != goOnWords {
				u.letters[id].isNamed = true
			} else if u.letters[id].isStopped {
				u.failf("the agent is asked to go on with letter %d, which the user has stopped", id)
			}
		}
	}
	return printed
}

// keep adds an output to the conversation.
func (u *randomUser) keep(output string) {
	u.Helper()
	u.unanswered = append(u.unanswered, u.check(output)...)
	u.log("attachment", output)
}

func (u *randomUser) modelAnswers() {
	u.log("assistant", "")
	for _, id := range u.unanswered {
		u.letters[id].isAnswered = true
	}
	u.ofTurn = append(u.ofTurn, u.unanswered...)
	u.unanswered = nil
}

func (u *randomUser) beginTurn(output string) {
	u.keep(output)
	u.isInTurn = true
	u.ofTurn = nil
}

// takePromptBack logs a prompt on a branch from which nothing descends.
func (u *randomUser) takePromptBack() {
	output := u.begin()
	u.check(output)
	u.branches++
	u.appendTo(u.hook.Input.Transcript, fmt.Sprintf(`{"type":"attachment","uuid":"dead%d","subtype":%q}`, u.branches, output))
}

func (u *randomUser) endTurn() {
	u.modelAnswers()
	if output := u.fire("Stop"); output != "" {
		u.keep(output)
		return
	}
	u.log("system", "stop_hook_summary")
	u.isInTurn = false
}

func (u *randomUser) pressEsc() {
	u.entries++
	u.appendTo(u.hook.Input.Transcript, fmt.Sprintf(`{"type":"user","uuid":"%d","parentUuid":"%d","text":"[Request interrupted by user]"}`, u.entries, u.entries-1))
	for _, id := range u.ofTurn {
		u.letters[id].isStopped = true
	}
	u.isInTurn = false
}

// leave ends the conversation. If deletes is true, its transcript goes too.
func (u *randomUser) leave(exits, deletes bool) {
	if deletes {
		u.must(os.Remove(u.hook.Input.Transcript))
	}
	if old := u.window; exits {
		old.kill()
		u.window = u.start("claude-code", old.hook.Input.Folder)
		u.hook.Input.Transcript = old.hook.Input.Transcript
	}
	u.unanswered = nil
	u.isInTurn = false
	u.check(u.clear())
}

// sendLetter sends a message whose text has its id. An item in another queue shows which id comes next.
func (u *randomUser) sendLetter() {
	last, err := u.inbox.Publish(u.Context(), app.Message{Queue: "other", Payload: []byte("0")})
	u.must(err)
	u.newest = last.ID + 1
	u.send("app.claude", fmt.Sprintf("letter-%d.", u.newest))
	u.letters[u.newest] = &letter{}
}

func (u *randomUser) unsendLetter() {
	if u.newest == 0 || !u.withdraw("mail:app.claude", u.newest) {
		return
	}
	if u.letters[u.newest].isAnswered {
		u.failf("letter %d is taken back, but was answered", u.newest)
	}
	u.letters[u.newest].isRemoved = true
}

func (u *randomUser) purgeLetters() {
	u.purge("mail:app.claude")
	for _, l := range u.letters {
		l.isRemoved = true
	}
}

// actions lists what can happen next.
func (u *randomUser) actions() map[string]func() {
	actions := map[string]func(){
		"send": u.sendLetter, "send another": u.sendLetter, "unsend": u.unsendLetter,
		"status": func() { u.unread("app.claude") },
	}
	if u.random.IntN(4) == 0 {
		actions["purge"] = u.purgeLetters
		actions["exit"] = func() { u.leave(true, false) }
		actions["exit and delete"] = func() { u.leave(true, true) }
	}

	if u.isInTurn {
		actions["tool"] = func() { u.modelAnswers(); u.keep(u.fire("PostToolBatch")) }
		actions["queue and take back"] = func() { u.check(u.typed()) }
		actions["end"] = u.endTurn
		actions["esc"] = u.pressEsc
		actions["error"] = func() { u.logError(); u.isInTurn = false }
		return actions
	}

	actions["prompt"] = func() { u.beginTurn(u.begin()) }
	actions["prompt and take back"] = u.takePromptBack
	actions["clear"] = func() { u.leave(false, false) }
	actions["walk away"] = func() {
		u.clock.sleep(time.Hour)
		if output := u.wakeUp(); output != "" {
			u.beginTurn(output)
		}
	}
	return actions
}

func (u *randomUser) step() {
	actions := u.actions()
	names := slices.Sorted(maps.Keys(actions))
	name := names[u.random.IntN(len(names))]
	u.steps = append(u.steps, name)
	actions[name]()

	state := "idle"
	if u.isInTurn {
		state = "busy"
	}
	u.status(`{"status":"` + state + `"}`)
}

// finish plays ordinary turns, after which the agent or its user must have heard of each letter.
func (u *randomUser) finish() {
	for turn := 0; turn < 3 || u.isInTurn; turn++ {
		if !u.isInTurn {
			u.beginTurn(u.begin())
		}
		u.endTurn()
	}

	toldUser := u.messagesForUser()
	for id, l := range u.letters {
		isGivenUp := regexp.MustCompile(fmt.Sprintf(`items? (\d+, )*%d\b`, id)).MatchString(toldUser)
		if !l.isAnswered && !l.isRemoved && !l.isNamed && !isGivenUp {
			u.failf("letter %d is lost without a word", id)
		}
	}
}

// Rules: RCPT-1.3, RCPT-3.1, RCPT-3.6, RCPT-4.1, RCPT-4.7, WAKE-10.2
func TestNoSequenceRepeatsAnsweredMailOrLosesOther(t *testing.T) {
	seeds := uint64(150)
	if testing.Short() {
		seeds = 8
	}
	for seed := range seeds {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			u := &randomUser{talk: newDesk(t).talk(), random: rand.New(rand.NewPCG(seed, 0)), letters: map[int64]*letter{}}
			for range 60 {
				u.step()
			}
			u.finish()
		})
	}
}
