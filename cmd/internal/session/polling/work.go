package polling

import (
	"context"
	"slices"
	"sync"
	"time"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session/singleton"
)

// longestStep is how long the poll of one branch may take. It is many requests, each with a time limit.
const longestStep = 5 * time.Minute

// work is what the rounds of this process's poller have reported.
type work struct {
	mu            sync.Mutex // guards all fields
	pulse         rules.Pulse
	nextStepBy    time.Time
	lacksLogin    bool
	workingTokens []string // see NoteRound
	unreadable    []string // the worktrees that it cannot search for pushes
}

// NoteStep records that the poller's rounds go on, and that their next step follows after at most a
// pause. If no step follows, the poller stops recording progress, and so is replaced (HEAL-1).
func (p Supervisor) NoteStep(pause time.Duration) {
	p.work.mu.Lock()
	defer p.work.mu.Unlock()
	p.work.nextStepBy = time.Now().Add(pause + longestStep)
}

// NoteRound records the result of a round. err is an error of the database. A poller that lacks a
// login retires, because an open session may have a newer token in its environment (HEAL-2).
// workingTokens names the variables with its tokens for other servers, which a successor needs too.
func (p Supervisor) NoteRound(err error, lacksLogin bool, workingTokens []string) {
	p.work.mu.Lock()
	defer p.work.mu.Unlock()
	p.work.pulse.NoteResult(time.Now(), p.sessions.LastingError(err))
	p.work.lacksLogin, p.work.workingTokens = lacksLogin, workingTokens
}

// NoteUnreadable records the worktrees that the poller cannot search for pushes.
func (p Supervisor) NoteUnreadable(worktrees []string) {
	p.work.mu.Lock()
	defer p.work.mu.Unlock()
	if !slices.Equal(worktrees, p.work.unreadable) {
		p.work.unreadable = worktrees
		p.work.pulse.Hurry()
	}
}

// publish lets other processes know of the work.
func (w *work) publish(ctx context.Context, lock *singleton.Lock) {
	w.mu.Lock()
	beat, isDue := w.pulse.Beat(time.Now())
	goesOn, unreadable := time.Now().Before(w.nextStepBy), w.unreadable
	lacksLogin, workingTokens := w.lacksLogin, w.workingTokens
	w.mu.Unlock()

	if isDue && goesOn {
		lock.SaveProgress(beat, unreadable)
	}
	lock.Retire(ctx, lacksLogin, workingTokens...)
}
