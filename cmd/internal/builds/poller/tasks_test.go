package poller

import (
	"cmp"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/notify"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/domain/stops"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/cmd/internal/session/turns"
	"github.com/tundish-go/tundish/internal/test/short"
)

// chore is the truth about a task without a pull request.
type chore struct {
	agent     *session.Record
	questions int       // how often its agent will still stop to ask in its terminal
	endsAt    time.Time // of the turn that is under way; zero while the agent rests
	isDone    bool      // and the user knows

	typesUntil time.Time // the user is at its terminal until then, and then answers or knows that it is done

	stops, notifications, seenStops int
}

// openAgent returns a session that has pushed nothing. Only hooks say whether its host works.
func (d *desk) openAgent(name string) *session.Record {
	s := &session.Record{
		Key: name, Name: name, Host: "gemini", Conversation: name, Folder: d.TempDir(),
		Process: os.Getpid(), StartTime: process.StartTime(os.Getpid()), PIDNamespace: process.PIDNamespace(),
	}
	d.edit(func() error { return d.service.Sessions.Records.Save(s) })
	return s
}

// hook plays what a hook records of a turn, with mail of some origin.
func (d *desk) hook(s *session.Record, input host.Input, mail stops.Origin) {
	time.Sleep(time.Millisecond) // on the fake clock
	before, endsTurn := *s, input.Event == "Stop"
	s.RecordHook(time.Now(), rules.HookEvent{UserTyped: input.Typed, TurnEnd: endsTurn}, rules.HookResult{})
	d.service.Sessions.Turns.AfterMail(turns.Hook{Input: &input, EndsTurn: endsTurn}, &before, s, mail)
	d.service.Sessions.Records.Touch(s)
}

func (d *desk) prompt(s *session.Record)  { d.hook(s, host.Input{Typed: true}, stops.Nobody) }
func (d *desk) endTurn(s *session.Record) { d.hook(s, host.Input{Event: "Stop"}, stops.Nobody) }
func (d *desk) wakeFor(s *session.Record, mail stops.Origin) {
	d.hook(s, host.Input{Notice: true}, mail)
}

// notify returns what the notifier would send now.
func (d *desk) notify() (sent []notify.Notification) {
	d.service.Sessions.ReleaseOverdueReminders(d.Context(), d.service.Inbox, time.Now())
	agenda, err := d.service.Agenda(d.Context(), app.OpenMail{To: cmp.Or(d.notifiedName, d.service.Sessions.Person()), Limit: 50})
	if err != nil {
		d.Fatal(err)
	}
	d.memory, sent = d.memory.Next(service.NotifyEntries(agenda.Findings(time.Now())), time.Now().Unix())
	return sent
}

// give has the user type a task, or the answer to a question, and turn away.
func (o *office) give(c *chore) {
	o.prompt(c.agent)
	c.endsAt, o.isActive = time.Now().Add(time.Minute+time.Duration(o.rng.IntN(20))*time.Minute), true
}

// work lets the agent of a chore stop, if its time has come.
func (o *office) work(c *chore) {
	if !c.typesUntil.IsZero() {
		if o.isActive = true; time.Now().After(c.typesUntil) {
			c.typesUntil, c.seenStops = time.Time{}, c.seenStops+1
			o.answerChore(c)
		}
	}
	if c.endsAt.IsZero() {
		return
	}
	if o.isActive = true; time.Now().After(c.endsAt) {
		o.endTurn(c.agent)
		c.endsAt, c.stops = time.Time{}, c.stops+1
		if staysAtKeyboard := c.questions > 0 && (c.stops+c.questions)%2 == 1; staysAtKeyboard {
			c.typesUntil = time.Now().Add(3 * time.Minute)
		}
	}
}

// lastInput plays the terminals of the chores.
func (o *office) lastInput(s *session.Record) time.Time {
	if slices.ContainsFunc(o.chores, func(c *chore) bool { return c.agent.Key == s.Key && !c.typesUntil.IsZero() }) {
		return time.Now()
	}
	return time.Time{}
}

// attendChore has the user look at an agent's terminal.
func (o *office) attendChore(c *chore) {
	switch c.notifications++; {
	case !c.endsAt.IsZero():
		o.Errorf("the user is called to %s, which works", c.agent.Name)
	case !c.typesUntil.IsZero():
		o.Errorf("the user is called to %s while they type there", c.agent.Name)
	default:
		o.answerChore(c)
	}
}

func (o *office) answerChore(c *chore) {
	if c.isDone = c.questions == 0; !c.isDone {
		c.questions--
		o.give(c)
	}
}

// Rules: SEE-8.2, SEE-8.3, SEE-8.4, SEE-8.5, SEE-8.7, SEE-8.8, SEE-8.10
func TestEachWayOfWorkingCostsOnlyTheNotificationsThatItNeeds(t *testing.T) {
	short.Skip(t)
	for name, c := range map[string]struct {
		play func(*scene)
		want []string // a part of each notification
	}{
		"an hour of quick exchanges": {func(s *scene) {
			for end := time.Now().Add(time.Hour); time.Now().Before(end); s.pass(time.Duration(5+s.rng.IntN(280)) * time.Second) {
				s.turn(time.Duration(1+s.rng.IntN(55)) * time.Second)
			}
		}, []string{"app in "}},
		"a night of a queue's items": {func(s *scene) {
			s.turn(5 * time.Second)
			s.prompt(s.openAgent("blog"))
			for range 16 {
				s.wakeFor(s.agent, stops.Others)
				s.pass(5 * time.Minute)
				s.endTurn(s.agent)
				s.pass(25 * time.Minute)
			}
		}, nil},
		"a night of a loop": {func(s *scene) {
			s.hook(s.agent, host.Input{Typed: true, StartsLoop: true}, stops.Nobody)
			s.pass(2 * time.Minute)
			s.endTurn(s.agent)
			s.loop(16, 2*time.Minute, 28*time.Minute)
		}, nil},
		"a task beside a loop that never lets the agent rest": {func(s *scene) {
			s.loop(1, time.Second, time.Second)
			s.turn(2 * time.Minute)
			s.loop(10, 30*time.Second, 30*time.Second)
			s.expectSome()
		}, []string{"app in "}},
		"tests in the background, beside a server and a loop": {func(s *scene) {
			s.prompt(s.agent)
			s.pass(2 * time.Minute)
			s.endTurnWith(2)
			s.pass(10 * time.Minute)
			s.wakeFor(s.agent, stops.Others)
			s.endTurnWith(2)
			s.wakeFor(s.agent, stops.Sequel)
			s.endTurnWith(1)
		}, []string{"app in ", "app in "}},
		"six commands that end one after another": {func(s *scene) {
			s.prompt(s.agent)
			for running := 6; running > 0; running-- {
				s.endTurnWith(running)
				s.pass(2 * time.Minute)
				s.wakeFor(s.agent, stops.Sequel)
			}
			s.endTurn(s.agent)
		}, slices.Repeat([]string{"app in "}, 6)},
		"a reminder, and its result": {func(s *scene) {
			s.prompt(s.agent)
			s.pass(2 * time.Minute)
			s.remind(20 * time.Minute)
			s.expectNone()
			s.endTurn(s.agent)
		}, []string{"app in "}},
		"a reminder from earlier work": {func(s *scene) {
			s.schedule(50 * time.Minute)
			s.pass(time.Minute)
			s.prompt(s.agent)
			s.pass(2 * time.Minute)
			s.idle(2 * time.Minute)
			s.expectSome()
		}, []string{"app in "}},
		"the result of the first of two reminders": {func(s *scene) {
			s.prompt(s.agent)
			s.schedule(50 * time.Minute)
			s.remind(5 * time.Minute)
			s.idle(2 * time.Minute)
			s.expectSome()
		}, []string{"app in "}},
		"a reminder for tomorrow": {func(s *scene) {
			s.prompt(s.agent)
			s.pass(2 * time.Minute)
			s.remind(24 * time.Hour)
			s.expectSome()
			s.endTurn(s.agent)
		}, []string{"app in ", "app in "}},
		"a reminder every five minutes, all night": {func(s *scene) {
			s.prompt(s.agent)
			for round := range 96 {
				if s.remind(5 * time.Minute); round < 11 {
					s.expectNone()
				}
			}
			s.endTurn(s.agent)
		}, []string{"app in ", "app in "}},
		"the user types for four minutes": {func(s *scene) {
			s.turn(2 * time.Minute)
			s.types(4 * time.Minute)
			s.expectNone()
		}, []string{"app in "}},
		"something keeps typing": {func(s *scene) {
			s.turn(2 * time.Minute)
			s.types(7 * time.Minute)
			s.expectSome()
		}, []string{"app in "}},
		"the user types while a pull request turns green": {func(s *scene) {
			s.pushPull().run.End("success")
			s.types(4 * time.Minute)
			s.expectNone()
		}, []string{"green"}},
		"a stop that is set aside": {func(s *scene) {
			s.turn(2 * time.Minute)
			status, _ := s.service.Status(s.Context(), "")
			if err := s.service.SetAside(s.Context(), status.Stops[0].Work.EntryID, true); err != nil {
				s.Fatal(err)
			}
			s.pass(10 * time.Minute)
			s.expectNone()
			s.wakeFor(s.agent, stops.OwnNote)
			s.endTurn(s.agent)
		}, []string{"app in "}},
		"tests in the background, after a subagent": {func(s *scene) {
			s.prompt(s.agent)
			s.hook(s.agent, host.Input{Event: "Stop", HasBackgroundAgents: true}, stops.Nobody)
			s.wakeFor(s.agent, stops.Sequel)
			s.pass(2 * time.Minute)
			s.endTurnWith(1)
			s.pass(2 * time.Minute)
			s.wakeFor(s.agent, stops.Sequel)
			s.endTurn(s.agent)
		}, []string{"app in ", "app in "}},
		"a monitor that reports all night": {func(s *scene) {
			s.prompt(s.agent)
			for range 8 {
				s.pass(2 * time.Minute)
				s.endTurnWith(1)
				s.pass(time.Hour)
				s.wakeFor(s.agent, stops.Sequel)
			}
		}, []string{"app in "}},
		"a question that is mailed too, and acked later": {func(s *scene) {
			s.prompt(s.agent)
			s.pass(5 * time.Minute)
			id := s.send("app", s.service.Sessions.Person())
			s.pass(30 * time.Second)
			s.endTurn(s.agent)
			s.pass(5 * time.Minute)
			s.ack(id)
			s.wakeFor(s.agent, stops.Sequel)
			s.pass(5 * time.Minute)
			s.endTurn(s.agent)
		}, []string{"app wrote"}},
		"a question whose wait runs out": {func(s *scene) {
			s.prompt(s.agent)
			s.pass(time.Minute)
			if _, err := s.service.Inbox.Send(s.Context(), app.Send{From: "app", To: s.service.Sessions.Person(), Text: "Keep it?", Wait: 300}); err != nil {
				s.Fatal(err)
			}
			s.pass(5*time.Minute + 10*time.Second)
			s.endTurn(s.agent)
		}, []string{"Keep it?"}},
		"a note that is still open at a later stop": {func(s *scene) {
			s.prompt(s.agent)
			s.pass(5 * time.Second)
			s.send("app", s.service.Sessions.Person())
			s.pass(5 * time.Minute)
			s.endTurn(s.agent)
		}, []string{"app wrote", "app in "}},
		"a question to the login name, while notify.as is another": {func(s *scene) {
			s.notifiedName = "ann"
			s.prompt(s.agent)
			s.pass(2 * time.Minute)
			s.send("app", s.service.Sessions.Person())
			s.endTurn(s.agent)
			s.pass(time.Minute)
			s.expectSome()
		}, []string{"app in "}},
		"a question to notify.as": {func(s *scene) {
			s.notifiedName = "ann"
			s.prompt(s.agent)
			s.pass(2 * time.Minute)
			s.send("app", "ann")
			s.endTurn(s.agent)
		}, []string{"app wrote"}},
		"a note that is acked long before the stop": {func(s *scene) {
			s.prompt(s.agent)
			id := s.send("app", s.service.Sessions.Person())
			s.pass(time.Minute)
			s.ack(id)
			s.pass(5 * time.Minute)
			s.endTurn(s.agent)
		}, []string{"app wrote", "app in "}},
		"a reply that no hook delivers, shortly before the stop": {func(s *scene) {
			s.prompt(s.agent)
			id := s.send("app", s.service.Sessions.Person())
			s.pass(2 * time.Minute)
			if _, err := s.service.Inbox.Reply(s.Context(), app.Reply{Message: id, From: s.service.Sessions.Person(), Text: "Yes."}); err != nil {
				s.Fatal(err)
			}
			s.pass(20 * time.Second)
			s.endTurn(s.agent)
		}, []string{"app wrote", "app in "}},
		"a question to another agent": {func(s *scene) {
			blog := s.openAgent("blog")
			s.prompt(s.agent)
			s.send("app", "blog")
			s.wakeFor(blog, stops.Others)
			s.pass(2 * time.Minute)
			s.endTurn(s.agent)
			s.pass(30 * time.Minute)
			s.expectNone()
			s.send("blog", "app")
			s.endTurn(blog)
			s.pass(time.Minute)
			s.expectSome()
		}, []string{"app in "}},
		"an answer that wakes the agent after half an hour": {func(s *scene) {
			blog := s.openAgent("blog")
			s.prompt(s.agent)
			question := s.send("app", "blog")
			s.wakeFor(blog, stops.Others)
			s.pass(2 * time.Minute)
			s.idle(30 * time.Minute)
			if _, err := s.service.Inbox.Reply(s.Context(), app.Reply{Message: question, Text: "Yes."}); err != nil {
				s.Fatal(err)
			}
			s.deliver(stops.Sequel)
			s.expectNone()
			s.endTurn(s.agent)
		}, []string{"app in "}},
		"a reminder that becomes due while the machine sleeps": {func(s *scene) {
			s.prompt(s.agent)
			s.pass(2 * time.Minute)
			s.schedule(5 * time.Minute)
			s.idle(2 * time.Minute)
			time.Sleep(time.Hour) // on the fake clock
			s.deliver(stops.Reminder)
			s.expectNone()
			s.endTurn(s.agent)
		}, []string{"app in "}},
		"a reminder that its waiter never delivers": {func(s *scene) {
			s.prompt(s.agent)
			s.pass(2 * time.Minute)
			s.schedule(20 * time.Minute)
			s.idle(20 * time.Minute)
			s.releaseMail()

			waiter := s.startWaiter()
			defer waiter.Close()
			for range 11 {
				s.expectNone()
				s.poll(0)
				time.Sleep(time.Minute) // on the fake clock
				waiter.SaveProgress("")
			}
			s.expectSome()
		}, []string{"app in "}},
		"a note to another agent that needs no answer": {func(s *scene) {
			s.openAgent("blog")
			s.send("app", "blog")
			s.turn(2 * time.Minute)
			s.expectNone()
		}, []string{"app in "}},
		"a pull request that waits for a reviewer": {func(s *scene) {
			w := s.pushPull()
			w.pull.RequestReview("ann")
			s.pass(8 * time.Minute)
			s.expectNone()
			w.run.End("success")
			s.pass(2 * time.Minute)
			s.expectSome()
			s.wakeFor(w.agent, stops.Sequel)
			s.pass(2 * time.Minute)
			s.endTurn(w.agent)
		}, []string{"topic-0 in me/app has waited"}},
		"a failure that the agent answers with a question": {func(s *scene) {
			w := s.pushPull()
			w.run.End("failure")
			s.pass(30 * time.Second)
			s.wakeFor(w.agent, stops.Sequel)
			s.endTurn(w.agent)
			s.pass(time.Minute)
			s.expectSome()
		}, []string{"checks have failed"}},
		"a second round, and then a question without a push": {func(s *scene) {
			w := s.pushPull()
			w.run.End("success")
			w.checks = "success"
			s.pass(5 * time.Minute)
			s.prompt(w.agent)
			s.pushFix(w)
			s.endTurn(w.agent)
			w.run.End("success")
			s.pass(5 * time.Minute)
			s.agent = w.agent
			s.turn(2 * time.Minute)
			if status, _ := s.service.Status(s.Context(), ""); len(status.Stops) > 0 {
				s.Errorf("the stop has a second entry: %+v", status.Stops)
			}
		}, []string{"green", "green", "has waited"}},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(r *rig) {
				s := &scene{office: newOffice(r, 1)}
				s.agent, s.rng = s.openAgent("app"), rand.New(rand.NewPCG(8, 6))
				c.play(s)
				s.pass(20 * time.Minute)
				if !slices.EqualFunc(s.notifications, c.want, strings.Contains) {
					r.Errorf("the user is notified of %q, want %q", s.notifications, c.want)
				}
			})
		})
	}
}
