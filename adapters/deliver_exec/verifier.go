package deliverexec

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/delivery"
)

// maxOutput is how many bytes a verifier or a ledger may print.
const maxOutput = 256

// Verifier runs a program to check whether a send arrived. It is safe for concurrent use.
type Verifier struct {
	kind     string
	command  command
	timeouts timeouts
}

var _ delivery.Verifier = (*Verifier)(nil)

// NewVerifier returns a verifier that runs the given command, which is split at spaces into a program and its
// arguments. The kind argument identifies the kind of deliverer whose sends it can verify; empty means any. Errors have
// code Invalid.
func NewVerifier(kind, command string) (*Verifier, error) {
	program, err := parseCommand(command)
	if err != nil {
		return nil, err
	}
	return &Verifier{kind: kind, command: program, timeouts: defaultTimeouts()}, nil
}

// Kind returns the kind passed to NewVerifier.
func (v *Verifier) Kind() string { return v.kind }

// Verify runs the program for one entry. The verdict is inconclusive unless the program prints "delivered" or "absent"
// and exits with code 0. For an inconclusive verdict, the error explains why.
func (v *Verifier) Verify(ctx context.Context, entry outbox.Entry) (outbox.Verdict, error) {
	line, err := encodeEntry(entry)
	if err != nil {
		return outbox.VerdictInconclusive, err
	}
	answer, exit, err := runForOutput(ctx, v.command, entryEnv(ctx, entry), line, v.timeouts)
	if err != nil {
		return outbox.VerdictInconclusive, err
	}

	switch answer {
	case "delivered":
		return outbox.VerdictDelivered, nil
	case "absent":
		return outbox.VerdictAbsent, nil
	case "inconclusive":
		if exit.stderr != "" {
			return outbox.VerdictInconclusive, errors.New(exit.stderr)
		}
		return outbox.VerdictInconclusive, fmt.Errorf("%s finds no proof", v.command.name())
	}
	// This text is stored as the prompt's last error.
	return outbox.VerdictInconclusive, fmt.Errorf("%s printed %q, which is no verdict", v.command.name(), answer)
}

// runForOutput runs a program with the given input, and returns its output without surrounding
// white space. It returns an error if the program fails or prints more than maxOutput bytes.
func runForOutput(ctx context.Context, program command, env []string, input []byte, limits timeouts) (string, exitStatus, error) {
	printed := headBuffer{limit: maxOutput}
	p, err := startProcess(ctx, program, env, &printed, limits)
	if err != nil {
		return "", exitStatus{}, err
	}
	p.WriteInput(input)
	exit := p.wait()
	switch {
	case exit.WasStopped || exit.Code != 0:
		return "", exit, exit.err(program)
	case len(printed.kept) > maxOutput:
		return "", exit, fmt.Errorf("%s printed more than %d bytes", program.name(), maxOutput)
	}
	return strings.TrimSpace(string(printed.kept)), exit, nil
}
