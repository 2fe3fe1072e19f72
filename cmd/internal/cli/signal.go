package cli

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"
)

// signalError says which signal ended a command.
type signalError syscall.Signal

func (e signalError) Error() string { return syscall.Signal(e).String() }

// EndSignals returns the signals that ask a command to stop.
func EndSignals() []os.Signal {
	if signal.Ignored(os.Interrupt) { // as it is for a script's background job
		return []os.Signal{syscall.SIGTERM}
	}
	return []os.Signal{syscall.SIGTERM, os.Interrupt}
}

// UntilSignal returns a context that is cancelled at the first of the EndSignals. A second signal
// kills the process. The caller must call stop to release the resources.
func UntilSignal(ctx context.Context) (until context.Context, stop func()) {
	return untilOneOf(ctx, EndSignals(), 0)
}

// UntilSignalOrHangup is UntilSignal for a command that must also clean up when its terminal is closed, unless
// it runs under nohup. Further signals kill the process only after patience, because a hangup often arrives twice.
func UntilSignalOrHangup(ctx context.Context, patience time.Duration) (until context.Context, stop func()) {
	wanted := EndSignals()
	if !signal.Ignored(syscall.SIGHUP) {
		wanted = append(wanted, syscall.SIGHUP)
	}
	return untilOneOf(ctx, wanted, patience)
}

func untilOneOf(ctx context.Context, wanted []os.Signal, patience time.Duration) (until context.Context, stop func()) {
	until, cancel := context.WithCancelCause(ctx)
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, wanted...)

	var wg sync.WaitGroup
	wg.Go(func() {
		select {
		case <-until.Done():
		case by := <-signals:
			if patience > 0 {
				time.AfterFunc(patience, func() { signal.Stop(signals) })
			} else {
				signal.Stop(signals)
			}
			if by, ok := by.(syscall.Signal); ok {
				cancel(signalError(by))
			}
		}
	})

	return until, func() {
		signal.Stop(signals)
		cancel(nil)
		wg.Wait()
	}
}

// ExitBySignal converts an error that UntilSignal caused into a silent exit with the code 128 plus
// the signal's number. It returns other errors unchanged.
func ExitBySignal(err error) error {
	if by, ok := errors.AsType[signalError](err); ok {
		return Silent(exitedError(128 + int(by)))
	}
	return err
}
