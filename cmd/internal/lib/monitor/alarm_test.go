package monitor

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// eachAlarm runs a test with this system's alarm and with the portable one.
func eachAlarm(t *testing.T, name string, test func(p polled, a alarm)) {
	for kind, create := range map[string]func(string) alarm{
		"system":   newAlarm,
		"portable": func(path string) alarm { return newEventAlarm(path) },
	} {
		t.Run(kind, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), name)
			p := polled{t, NewPoll(path), path}
			p.alarm = create(path)
			defer func() { p.must(p.Close()) }()
			test(p, p.alarm)
		})
	}
}

// rings sets an alarm, makes a change, and demands that the alarm rings.
func (p polled) rings(a alarm, what string, change func()) {
	p.Helper()
	if !a.set(p.path) {
		p.Fatalf("the alarm cannot be set before %s", what)
	}
	change()
	if !a.wait(p.Context(), time.Minute) {
		p.Fatalf("the alarm did not ring for %s", what)
	}
}

// Rules: WAKE-2.3
func TestAnAlarmRingsForEachKindOfChange(t *testing.T) {
	eachAlarm(t, "t.db", func(p polled, a alarm) {
		other := filepath.Join(p.TempDir(), "other.db")
		p.write(other)
		p.rings(a, "a new database", func() { p.write(p.path) })
		p.rings(a, "a write", func() { p.write(p.path) })
		p.rings(a, "a new log", func() { p.write(p.path + "-wal") })
		p.rings(a, "a write to the log", func() { p.write(p.path + "-wal") })
		p.rings(a, "another database in its place", func() { p.must(os.Rename(other, p.path)) })
		p.rings(a, "the end of the database", func() { p.must(os.Remove(p.path)) })
	})
}

// Rules: WAKE-2.3
func TestAnAlarmFollowsAFolderThatIsMadeLater(t *testing.T) {
	eachAlarm(t, "state/t.db", func(p polled, a alarm) {
		p.rings(a, "a new folder", func() { p.must(os.Mkdir(filepath.Dir(p.path), 0o700)) })
		p.rings(a, "a new database", func() { p.write(p.path) })
		p.rings(a, "a write", func() { p.write(p.path) })
	})
}

// Rules: WAKE-2.3
func TestAnAlarmIsSilentWhileTheDatabaseIsOnlyRead(t *testing.T) {
	eachAlarm(t, "t.db", func(p polled, a alarm) {
		p.rings(a, "a new database", func() { p.write(p.path) })
		for a.wait(p.Context(), statInterval) { // creating and writing are two events
			continue
		}
		a.set(p.path)
		_, err := os.ReadFile(p.path)
		if p.must(err); a.wait(p.Context(), statInterval) {
			p.Error("the alarm rang")
		}
	})
}

// scriptedAlarm runs what happens during each wait, on the clock of a polled.
type scriptedAlarm struct {
	broken bool
	during []func() (rings bool) // each is used once, after a second
	waits  int
}

func (a *scriptedAlarm) set(string) bool { return !a.broken }

func (a *scriptedAlarm) close() error { return nil }

func (a *scriptedAlarm) wait(ctx context.Context, limit time.Duration) bool {
	a.waits++
	if len(a.during) > 0 && limit > time.Second {
		happen := a.during[0]
		a.during, limit = a.during[1:], limit-time.Second
		if _ = sleepFor(ctx, time.Second); happen() {
			return true
		}
	}
	_ = sleepFor(ctx, limit)
	return false
}

// looks demands the times between the next looks.
func (p polled) looks(want ...time.Duration) {
	p.Helper()
	for i, pause := range want {
		if took := p.next(false); took != pause {
			p.Errorf("look %d comes after %v, want %v", i+1, took, pause)
		}
	}
}

// Rules: WAKE-2.3
func TestAPollSleepsUntilItsAlarmRings(t *testing.T) {
	polling(t, func(p polled) {
		a := &scriptedAlarm{}
		p.alarm = a
		if p.looks(maxInterval, maxInterval); a.waits != 2 {
			t.Errorf("it slept %d times in two idle waits", a.waits)
		}
		a.during = append(a.during, func() bool { p.write(p.path); return true })
		p.looks(time.Second+burstDelay, statInterval, 2*statInterval, maxInterval)
	})
}

// Rules: WAKE-2.3
func TestAWriteBeforeTheAlarmWasSetIsFound(t *testing.T) {
	polling(t, func(p polled) {
		p.alarm = &scriptedAlarm{}
		p.write(p.path)
		p.looks(statInterval, 2*statInterval, maxInterval)
	})
}

// Rules: WAKE-2.3
func TestAnotherFileInTheFolderCausesNoLook(t *testing.T) {
	polling(t, func(p polled) {
		p.alarm = &scriptedAlarm{during: []func() bool{func() bool { p.write(p.path + ".txt"); return true }}}
		p.looks(maxInterval)
	})
}

// Rules: WAKE-2.5
func TestAPollGivesUpAnAlarmThatMissedAWrite(t *testing.T) {
	polling(t, func(p polled) {
		p.write(p.path)
		a := &scriptedAlarm{during: []func() bool{func() bool { p.write(p.path); return false }}}
		p.alarm = a
		p.looks(statInterval, 2*statInterval, maxInterval+statInterval, statInterval, 2*statInterval)

		waits := a.waits
		time.AfterFunc(time.Second-statInterval/2, func() { p.write(p.path) })
		if p.looks(time.Second); a.waits != waits {
			t.Error("it slept again")
		}
	})
}

// Rules: WAKE-2.5
func TestAPollTicksIfItsAlarmCannotBeSet(t *testing.T) {
	polling(t, func(p polled) {
		p.alarm = &scriptedAlarm{broken: true}
		time.AfterFunc(time.Second-statInterval/2, func() { p.write(p.path) })
		p.looks(time.Second, 2*statInterval, maxInterval)
	})
}
