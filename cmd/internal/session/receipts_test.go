package session

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/ports/storage"
)

func (d desk) sendFrom(from, to, text string) {
	d.Helper()
	_, err := d.inbox.Send(d.Context(), app.Send{From: from, To: to, Text: text})
	d.must(err)
}

func (d desk) appendTo(path, line string) {
	d.Helper()
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	d.must(err)
	_, err = file.WriteString(line + "\n")
	d.must(err)
	d.must(file.Close())
	d.clock.catchUp()
}

// talk is a session of Claude Code whose hooks name their turns, and whose transcript has the greeting.
type talk struct {
	*window
	turns, entries int
}

func (d desk) talk() *talk {
	d.clock.followMachine()
	c := &talk{window: d.start("claude-code", d.clone("app", "me/app", "main"))}
	c.hook.Input.Transcript = filepath.Join(d.Home, "transcript.jsonl")
	c.log("attachment", c.fire("SessionStart"))
	return c
}

// log adds an entry below the last one.
func (c *talk) log(kind, text string) {
	c.entries++
	c.appendTo(c.hook.Input.Transcript, domain.JSON(map[string]string{
		"type": kind, "subtype": text, "uuid": strconv.Itoa(c.entries), "parentUuid": strconv.Itoa(c.entries - 1),
	}))
}

// begin runs the hook of a prompt that begins a turn. Unless a test logs its output, the host has dropped that.
func (c *talk) begin() string {
	c.turns++
	c.hook.Input.Turn = strconv.Itoa(c.turns)
	return c.typed()
}

// lastHookAt returns the machine's time at the session's last hook.
func (c *talk) lastHookAt() time.Time { return time.UnixMicro(c.record().WorkedAt) }

// answer logs what a hook has printed and the model's answer, and ends the turn.
func (c *talk) answer(printed string) string {
	c.log("attachment", printed)
	c.log("assistant", "")
	atEnd := c.fire("Stop")
	c.log("system", "turn_duration")
	return atEnd
}

// causes lists the repeats and the losses in the history, the oldest first.
func (d desk) causes() string {
	all := ""
	for event := range d.Records.Events(records.EventQuery{}) {
		if event.Cause != "" {
			all = string(event.Kind) + " " + event.Cause + "; " + all
		}
	}
	return strings.TrimSuffix(all, "; ")
}

// messagesForUser returns the texts of the messages that need the user.
func (d desk) messagesForUser() (texts string) {
	d.Helper()
	open, _, err := d.inbox.OpenMail(d.Context(), app.OpenMail{To: d.Person(), Limit: 10})
	d.must(err)
	for _, letter := range open {
		texts += letter.Text
	}
	return texts
}

// Rules: RCPT-4.2, RCPT-4.3, RCPT-4.4, RCPT-5.1, RCPT-5.2
func TestMailThatIsTakenBackTooOftenGoesToTheUser(t *testing.T) {
	d := newDesk(t)
	c := d.talk()
	d.send("app.claude", "letter")
	for range receipts.MaxLosses {
		d.has(c.begin(), "letter")
		d.is(c.woken(), "")
		d.is(d.reasons(), "app.claude: mail lost")
		d.is(d.messagesForUser(), "")
	}

	d.has(c.begin(), "letter")
	d.is(c.woken()+c.begin(), "")
	d.has(d.messagesForUser(), "item 1. To read it: tundish show 1")
	d.is(d.causes(), strings.Repeat("delivered interrupted; ", receipts.MaxLosses)+"given_up interrupted")
	d.hasUnread("app.claude", 0)
}

// Rules: RCPT-2.3, RCPT-4.3, RCPT-4.4
func TestATranscriptThatLacksAllMailIsNoLongerTrusted(t *testing.T) {
	d := newDesk(t)
	c := d.talk()
	d.send("app.claude", "letter")
	d.has(c.begin(), "letter")
	for range receipts.MaxDrops {
		d.is(c.answer(""), "")
		d.has(c.woken(), "letter")
	}
	d.is(c.answer("")+c.woken(), "")
	d.has(d.messagesForUser(), "item 1.")
	d.is(d.causes(), "woken dropped; woken dropped; given_up dropped")

	d.send("app.claude", "another")
	d.has(c.begin(), "another")
	d.is(c.answer("")+c.woken()+c.begin(), "")
}

// Rules: RCPT-4.2
func TestMailThatWasTakenBackContinuesNoTurn(t *testing.T) {
	d := newDesk(t)
	c := d.talk()
	d.send("app.claude", "letter")
	d.has(c.begin(), "letter")
	c.show("next")
	c.fire("SessionStart")
	d.is(c.fire("Stop")+c.woken(), "")
	d.has(c.begin(), "letter")
}

// dyingStore ends the calling goroutine at a commit, as a kill ends a hook.
type dyingStore struct {
	storage.Store
	diesBefore, diesAfter bool
}

func (s *dyingStore) Update(ctx context.Context, fn func(storage.Writer) error) error {
	err := s.Store.Update(ctx, func(tx storage.Writer) error {
		if err := fn(tx); err != nil || !s.diesBefore {
			return err
		}
		return &domain.Error{Code: domain.Full, Text: "the disk is full"}
	})
	if s.diesBefore || s.diesAfter {
		runtime.Goexit()
	}
	return err
}

// Rules: RCPT-1.1, RCPT-1.2
func TestMailOfAKilledHookComesOnce(t *testing.T) {
	for name, c := range map[string]struct {
		death   dyingStore
		hasTool bool
		want    string
	}{
		"after the commit":             {death: dyingStore{diesAfter: true}, want: "delivered dropped"},
		"before the commit":            {death: dyingStore{diesBefore: true}, want: "delivered interrupted"},
		"before the commit and a tool": {death: dyingStore{diesBefore: true}, hasTool: true},
	} {
		t.Run(name, func(t *testing.T) {
			d, store := newDesk(t), &dyingStore{Store: memory.New().Open()}
			in, err := app.NewInternal(app.Options{Store: store, Clock: d.clock, Expressions: jq.New(), Payloads: payload.New()})
			d.must(err)
			d.use(in)
			session := d.talk()
			session.begin()
			d.send("app.claude", "letter")

			store.diesBefore, store.diesAfter = c.death.diesBefore, c.death.diesAfter
			ended := make(chan struct{})
			go func() {
				defer close(ended)
				session.fire("PostToolBatch")
				t.Error("the hook has survived")
			}()
			<-ended
			store.diesBefore, store.diesAfter = false, false

			printed := ""
			if c.hasTool || c.death.diesAfter {
				printed = session.fire("PostToolBatch")
				printed += session.answer(printed)
			}
			for range 2 {
				atPrompt := session.begin()
				printed += atPrompt + session.answer(atPrompt)
			}
			d.has(printed, "letter")
			d.is(d.causes(), c.want)
		})
	}
}

// observedStore calls a function after each commit.
type observedStore struct {
	storage.Store
	afterCommit func()
}

func (s *observedStore) Update(ctx context.Context, fn func(storage.Writer) error) error {
	defer s.afterCommit()
	return s.Store.Update(ctx, fn)
}

// Rules: RCPT-1.1
func TestMailKeepsItsReceiptIfSavingFailsOnce(t *testing.T) {
	d, store := newDesk(t), &observedStore{Store: memory.New().Open(), afterCommit: func() {}}
	in, err := app.NewInternal(app.Options{Store: store, Clock: d.clock, Expressions: jq.New(), Payloads: payload.New()})
	d.must(err)
	d.use(in)
	session := d.talk()
	d.send("app.claude", "letter")

	obstacle := filepath.Join(d.Records.Folder(), "saved-mail")
	d.must(os.WriteFile(obstacle, nil, 0o600))
	store.afterCommit = sync.OnceFunc(func() { d.must(os.Remove(obstacle)) })

	d.has(session.begin(), "letter")
	d.has(session.begin(), "letter")
}

// textOf returns what a hook's output gives to the model.
func (d desk) textOf(output string) string {
	d.Helper()
	var parsed struct {
		HookSpecificOutput struct{ AdditionalContext string }
	}
	d.must(json.Unmarshal([]byte(output), &parsed))
	return parsed.HookSpecificOutput.AdditionalContext
}

// Rules: RCPT-4.6
func TestLostMailComesAsItFirstDid(t *testing.T) {
	d := newDesk(t)
	c := d.talk()
	for _, letter := range []string{"a", "b"} {
		d.send("app.claude", strings.Repeat(letter, 2*host.MaxTextBytes))
	}
	first := []string{d.textOf(c.begin()), d.textOf(c.typed())}

	again := []string{d.textOf(c.begin()), d.textOf(c.fire("PostToolBatch"))}
	for i, text := range again {
		if len(text) > host.MaxTextBytes || text != first[i] {
			t.Errorf("repeat %d has %d bytes, and the first delivery had %d", i, len(text), len(first[i]))
		}
	}
}

// Rules: RCPT-4.1, RCPT-5.1
func TestTheNextUnattendedRunGetsTheMailThatTheLastHasLost(t *testing.T) {
	d := newDesk(t)
	run := func() *talk {
		c := &talk{window: d.start("claude-code", d.Home)}
		c.env = map[string]string{"TUNDISH_AS": "fixer", "CLAUDE_CODE_ENTRYPOINT": "sdk-cli"}
		c.hook.Input.Transcript = filepath.Join(d.Home, c.hook.Input.Conversation)
		d.write(c.hook.Input.Transcript, "")
		return c
	}
	d.send("fixer", "letter")

	refused := run()
	d.has(refused.begin(), "letter")
	beside := run()
	d.clock.sleep(time.Minute)
	d.is(beside.begin(), "")
	d.hasUnread("fixer", 0)
	refused.kill()
	d.hasUnread("fixer", 1)

	next := run()
	printed := next.begin()
	d.has(printed, "letter")
	next.answer(printed)
	next.kill()
	d.is(run().begin()+d.reasons(), "")
}

// Rules: RCPT-6.1
func TestReceivedMailCostsLaterHooksNothing(t *testing.T) {
	d := newDesk(t)
	c := d.talk()
	s := d.Records.Sessions()[0]
	d.send("app.claude", "letter")
	c.log("attachment", c.begin())
	c.log("assistant", "")
	if !d.Records.HasOpenMail(s) {
		t.Error("the mail needs no receipt")
	}

	c.fire("PostToolBatch")
	if d.Records.HasOpenMail(s) || len(d.Records.SavedMail(s)) != 1 {
		t.Errorf("after an answer, the saved mail is %+v", d.Records.SavedMail(s))
	}
	c.fire("Stop")
	if left := d.Records.ConversationsWithSavedMail(""); len(left) != 0 || !s.HasCurrentMailFiles {
		t.Errorf("after the turn, %d files are left, and the record is %+v", len(left), s)
	}
}

// Rules: SES-7.4
func TestASideChatWithoutATranscriptGetsNoMail(t *testing.T) {
	d := newDesk(t)
	w := d.start("codex", d.clone("app", "me/app", "main"), "codex")
	w.hook.Host.Sessions.BatchArgs = nil // its process has no terminal
	w.hook.Input.Transcript = filepath.Join(d.Home, "rollout.jsonl")
	d.has(w.fire("SessionStart"), "You are app.codex ")
	own := w.hook.Input
	d.send("app.codex", "letter")

	w.hook.Input = host.Input{Conversation: "aside", Folder: own.Folder}
	d.is(w.fire("SessionStart")+w.typed()+w.fire("Stop"), "")
	w.hook.Input = own
	d.has(w.typed(), "letter")
}

// Rules: RCPT-5.2
func TestTheHistorySaysWhyMailHasComeAgain(t *testing.T) {
	d := newDesk(t)
	c := d.talk()
	d.send("app.claude", "letter")
	c.begin()
	c.begin()
	for event := range d.Records.Events(records.EventQuery{Kind: history.Delivered}) {
		entry := history.Entry{Event: event, Mail: []history.Mail{{ID: 1, Queue: "mail:app.claude", From: "ann"}}}
		d.is(entry.Sentence(), "got a message from ann (mail 1) again with a prompt, because its turn had been cut short")
		return
	}
	t.Error("the history has no delivery")
}

// Rules: RCPT-4.5
func TestALostJobKeepsItsLease(t *testing.T) {
	d := newDesk(t)
	c := d.talk()
	d.share(1, 1, "app.claude")
	d.has(c.begin(), "[todo#1]")

	again := c.begin()
	d.has(again, "You still hold job 1 of work. To read it again: tundish show 1")
	d.isLeased(1, "app.claude", 1)
	if strings.Contains(again, "[todo#1]") {
		t.Errorf("the job's text is repeated in %q", again)
	}

	d.ack(1, "app.claude")
	d.is(c.begin(), "")
}

// Rules: RCPT-4.5
func TestALostNoteAboutJobsComesAgain(t *testing.T) {
	d := newDesk(t)
	c := d.talk()
	d.share(1, 1, "app.claude")
	c.log("attachment", c.begin())
	c.log("assistant", "")
	d.nack(1, "app.claude")
	d.pause("", time.Hour) // or the next prompt would bring the job back

	d.has(c.begin(), "you no longer hold job 1")
	again := c.begin()
	d.has(again, "you no longer hold job 1")
	d.is(c.answer(again)+c.begin(), "")
}

// Rules: SES-4.7
func TestAConversationTakesItsJobAndItsLastWakeUpIntoTheBackground(t *testing.T) {
	d := newDesk(t)
	c := d.talk()
	d.share(1, 1, "app.claude")
	c.log("attachment", c.begin())
	c.log("assistant", "")
	c.fire("PostToolBatch")

	moved := d.start("claude-code", c.hook.Input.Folder)
	d.appendTo(c.hook.Input.Transcript, `{"type":"continued-in","continuedInSessionId":"`+moved.hook.Input.Conversation+`"}`)
	d.send("app.claude", "letter")
	d.has(c.woken(), "letter")

	d.has(moved.woken(), "letter") // its waiter begins before its first hook
	d.isLeased(1, "app.claude", 1)
	d.has(moved.fire("SessionStart"), "You still hold job 1")
}

// Rules: RCPT-1.3
func TestAnsweredMailIsFoundAfterItsTranscriptHasMoved(t *testing.T) {
	d := newDesk(t)
	c := d.talk()
	d.send("app.claude", "letter")
	c.log("attachment", c.begin())
	c.log("assistant", "")

	moved := filepath.Join(c.hook.Input.Folder, "transcript.jsonl")
	d.must(os.Rename(c.hook.Input.Transcript, moved))
	c.hook.Input.Transcript = moved
	d.is(c.begin(), "")
}

// Rules: RCPT-3.1
func TestACopyOfAConversationHasTheMailThatItHasKept(t *testing.T) {
	for source, copies := range map[string]int{"fork": 0, "clear": 1} {
		d := newDesk(t)
		c := d.talk()
		d.send("app.claude", "letter")
		c.log("attachment", c.begin())
		c.log("user", "interrupted")

		c.show("next")
		c.hook.Input.Source = source
		c.hook.Input.Transcript += ".next"
		if printed := c.fire("SessionStart") + c.begin(); strings.Count(printed, "letter") != copies {
			t.Errorf("after %s, it gets %q", source, printed)
		}
	}
}

// Rules: RCPT-4.1
func TestLostMailPrecedesTheNewMailOfAWakeUp(t *testing.T) {
	d := newDesk(t)
	c := d.talk()
	d.send("app.claude", "mistake")
	d.has(c.begin(), "mistake")
	d.send("app.claude", "correction")

	d.clock.now = c.lastHookAt().Add(-4 * time.Second) // woken lets these pass, so it looks just after Esc
	d.is(c.woken(), "")
	before, _, _ := strings.Cut(c.woken(), "correction")
	d.has(before, "mistake")
	d.is(d.causes(), "delivered interrupted")
}

// Rules: RCPT-3.6
func TestOnlyOneOfSeveralHooksPrintsARepeat(t *testing.T) {
	d := newDesk(t)
	c := d.talk()
	d.send("app.claude", "letter")
	c.begin()
	d.must(os.Remove(c.hook.Input.Transcript))

	s := d.Records.Sessions()[0]
	due := d.settle(t.Context(), d.inbox, s, receipts.Moment{Occasion: receipts.AtResume}).Due()
	again := repeater{Registry: d.Registry, in: d.inbox, session: s, maxBytes: host.MaxTextBytes}.take(t.Context(), due)
	claim := func() repeat { return d.claimRepeat(t.Context(), s, again, newPrinting(c.hook.Host, s)) }
	first := claim()
	d.has(first.text+claim().text, "tundish show 1")

	d.releaseRepeat(t.Context(), s, first)
	d.has(c.begin(), "tundish show 1")
}
