package inboxcmd

import (
	"errors"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/unmarked"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/stdio"
)

// slowOutput is the standard output of follow, whose reader may be slow. A pull holds the
// database's write lock while it writes, so Write never waits for the reader. If only part of the
// text fits into the pipe, the pull fails, and waitUntilReady writes the rest without the lock. The
// next pull marks those items as delivered, and leaves them out of its text (WAIT-3).
type slowOutput struct {
	file            *os.File
	form            func(inbox.Plan) ([]byte, error) // nil for the text format
	unmarked        unmarked.Output
	unwritten       []byte // the end of the last text, which is still to be written
	hasLargeBatches bool   // a text has exceeded stdio.Chunk, so the pipe must be empty before each pull

	toMark  []string // the subscriptions that each get a marking pull before the next ordinary one; see beginPull
	marking string   // the subscription of the current pull, if that is a marking pull

	// written receives the number of bytes that the last Write has written.
	written chan int
}

// errSlowReader reports that the pipe had no room for the whole text.
var errSlowReader = errors.New("the reader is slow")

// readerWait is how long one call of waitUntilReady waits for a slow reader.
const readerWait = 250 * time.Millisecond

// SetWriteDeadline ignores the deadline, and prepares for the next Write. Because the method
// exists, Inbox.Pull abandons a Write that blocks unexpectedly, as on a stalled terminal. After
// such a pull, the caller must call resume.
func (o *slowOutput) SetWriteDeadline(time.Time) error {
	o.written = make(chan int, 1)
	return nil
}

// beginPull returns the next request. After a rollback, that is a marking pull, which asks one subscription for only as
// many items as the reader already has. New items could overflow the pipe again, and then no pull would ever commit.
func (o *slowOutput) beginPull(request app.Pull) app.Pull {
	o.marking = ""
	if len(o.toMark) == 0 {
		return request
	}

	o.marking, o.toMark = o.toMark[0], o.toMark[1:]
	request.Only = []string{o.marking}
	request.Limit = o.unmarked.CountOf(o.marking)
	return request
}

// settle follows a pull that has succeeded. Its plan is nil if it had nothing to print or store.
func (o *slowOutput) settle(plan *inbox.Plan) {
	if plan == nil {
		plan = &inbox.Plan{}
	}
	if o.marking != "" && plan.Delivered() == 0 {
		delete(o.unmarked, o.marking) // the pull says nothing about other subscriptions
		return
	}
	o.unmarked.Settle(*plan)
}

// isCaughtUp reports whether the result of the current pull shows that no item is waiting.
func (o *slowOutput) isCaughtUp(pulled app.Pulled) bool {
	return pulled.Delivered == 0 && o.marking == ""
}

// render is the Form of each pull.
func (o *slowOutput) render(plan inbox.Plan) ([]byte, error) {
	rest := o.unmarked.OmitFrom(plan)
	if o.form == nil {
		return rest.Output(), nil
	}
	return o.form(rest)
}

// resume follows a pull that has rolled back because the reader is slow. It waits for the end of an
// abandoned Write, and reports whether the reader gets that pull's text all the same.
func (o *slowOutput) resume(plan inbox.Plan) (isPrinted bool) {
	if <-o.written == 0 {
		return false
	}

	o.unmarked.Add(o.unmarked.OmitFrom(plan))
	if o.marking == "" { // otherwise one subscription could keep the others waiting
		o.toMark = slices.Sorted(maps.Keys(o.unmarked))
	}
	return true
}

// Write writes as much of text as fits without blocking, and returns errSlowReader if some is left
// over.
func (o *slowOutput) Write(text []byte) (n int, err error) {
	defer func() { o.written <- n }()

	if len(text) > stdio.Chunk && !o.hasLargeBatches {
		o.hasLargeBatches = true
		if stdio.WaitEmpty(o.file, 0) != nil {
			return 0, errSlowReader
		}
	}

	n, err = stdio.WriteUntil(o.file, text, time.Now())
	if errors.Is(err, os.ErrDeadlineExceeded) {
		err = errSlowReader
		if n == len(text) { // on systems without write deadlines
			return n, nil
		}
		if n > 0 {
			o.unwritten = text[n:]
		}
	}
	return n, err
}

// waitUntilReady writes the rest of the last text, and reports whether there is room for another.
// It waits for readerWait at most. It returns an error if the reader has gone.
func (o *slowOutput) waitUntilReady() (bool, error) {
	until := time.Now().Add(readerWait)
	n, err := stdio.WriteUntil(o.file, o.unwritten, until)
	o.unwritten = o.unwritten[n:]
	if err == nil {
		err = stdio.WaitOutput(o.file, time.Until(until))
	}
	if err == nil && o.hasLargeBatches {
		err = stdio.WaitEmpty(o.file, time.Until(until))
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return false, nil
	}
	return err == nil, err
}
