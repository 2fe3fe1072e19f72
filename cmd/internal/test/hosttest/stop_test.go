//go:build linux

package hosttest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/waiting"
)

// TestALongTaskNotifiesOnceAndAShortExchangeDoesNot leaves a session alone after each, and after a long
// turn that the user interrupts.
// Rules: SEE-8.2, SEE-8.4, SEE-8.5
func TestALongTaskNotifiesOnceAndAShortExchangeDoesNot(t *testing.T) {
	inEach(t, terminals(), func(t *testing.T, at seat) {
		r, s := subscriber(t, at)
		notified := s.notifying()
		staysAt := func(count int, after string) {
			t.Helper()
			<-time.After(waiting.Rest + 10*time.Second) // the rule counts real seconds
			if strings.Count(notified(), "tundish: ") != count {
				t.Fatalf("after %s, the user has been notified of\n%s", after, notified())
			}
		}
		thinkLong := func(prompt string) (goOn chan struct{}) {
			goOn = make(chan struct{})
			s.expect(step{after: goOn})
			s.prompt(prompt)
			<-time.After(61 * time.Second) // a turn of under a minute is short
			return goOn
		}

		s.chat()
		staysAt(0, "a short exchange")
		s.chat()

		close(thinkLong("Migrate the settings, and ask me what is unclear."))
		staysAt(1, "a long task")
		r.contains(notified(), s.name+" in me/app has waited for you since")
		if strings.Contains(notified(), reply) {
			t.Errorf("the last words are in %s", notified())
		}

		thinkLong("Now rewrite everything.")
		s.press("Escape")
		staysAt(1, "an interrupted task")
		t.Log(notified())
	})
}
