package deliverexec

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/lib/child"
	"github.com/tundish-go/tundish/ports/delivery"
)

// Kind is the name of this kind of deliverer.
const Kind = "exec"

// These exit codes have a special meaning. The package comment explains them.
const (
	codeTransient    = 75
	codeUnknown      = 76
	codePriorPending = 79
)

// Deliverer starts a program for each entry. It is safe for concurrent use.
type Deliverer struct {
	command  command
	timeouts timeouts
}

// A program can outlive its worker, so the next worker must be able to check whether it still runs.
var _ delivery.RunningReporter = (*Deliverer)(nil)

// New returns a deliverer that runs the given command, which is split at spaces into a program and its arguments. The
// program is looked up in PATH for each send. Errors have code Invalid.
func New(command string) (*Deliverer, error) {
	program, err := parseCommand(command)
	if err != nil {
		return nil, err
	}
	return &Deliverer{command: program, timeouts: defaultTimeouts()}, nil
}

// Kind returns "exec".
func (*Deliverer) Kind() string { return Kind }

// PeerID returns "", because a process has no id until it starts.
func (*Deliverer) PeerID(outbox.Entry, time.Time) string { return "" }

// Deliver runs the program for one entry. It stores the program's process id and start time, checks the lease, and only
// then writes the entry to the program. If one of the first two steps fails, the program receives no input, and the
// error is transient and wraps the cause. Deliver returns at most about three seconds after ctx has ended.
func (d *Deliverer) Deliver(ctx context.Context, send delivery.Send) error {
	line, err := encodeEntry(send.Entry)
	if err != nil {
		return err
	}
	p, err := startProcess(ctx, d.command, entryEnv(ctx, send.Entry), nil, d.timeouts)
	if err != nil {
		return outbox.Transient(err)
	}
	if err := registerSend(ctx, send, child.Identity(p.PID())); err != nil {
		p.Abandon()
		return outbox.Transient(fmt.Errorf("%s was stopped before it got the entry: %w", d.command.name(), err))
	}
	p.WriteInput(line)
	return d.classifyExit(p.wait())
}

// registerSend stores the identity of the send's process, and then checks that the send may go on:
// the lease is still held, and ctx has not ended.
func registerSend(ctx context.Context, send delivery.Send, peerID string) error {
	if err := send.Note(ctx, peerID); err != nil {
		return err
	}
	if err := send.Held(ctx); err != nil {
		return err
	}
	return ctx.Err()
}

// encodeEntry returns the entry as one line of JSON.
func encodeEntry(entry outbox.Entry) ([]byte, error) {
	line, err := json.Marshal(entry)
	if err != nil {
		return nil, outbox.Pointless(fmt.Errorf("entry %s cannot be written as JSON: %w", entry.ID, err))
	}
	return append(line, '\n'), nil
}

// classifyExit returns nil if the program's exit means that the entry was delivered. Otherwise it
// returns an error, which is marked as ambiguous, transient or waiting for an earlier attempt if
// the exit has that meaning.
func (d *Deliverer) classifyExit(e exitStatus) error {
	err := e.err(d.command)
	switch {
	case e.WasStopped || e.Code < 0:
		return outbox.Ambiguous(err)
	case e.Code == 0:
		return nil
	case e.Code == codeTransient:
		return outbox.Transient(err)
	case e.Code == codeUnknown:
		return outbox.Ambiguous(err)
	case e.Code == codePriorPending:
		return outbox.PriorAttemptPending(err)
	}
	return err
}

// Running reports whether the process started for the entry's last send, or any other process in its group, is still
// running on this machine. Such a process may still deliver the entry.
func (d *Deliverer) Running(entry outbox.Entry) bool {
	return entry.Deliverer == Kind && child.IsGroupAlive(entry.PeerID)
}
