package deliverexec

import (
	"context"
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/ports/delivery"
)

// NewLedger returns a probe that runs a command to ask the receiver for the state of a delivery attempt. The command is
// split at spaces. The program prints the state, with or without the LEDGER_STATE_ prefix, or prints nothing if it has
// no record of the attempt. Errors have code Invalid.
func NewLedger(command string) (delivery.LedgerProbe, error) {
	program, err := parseCommand(command)
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context, workspaceID, sessionID, entryID string, attempt uint32) (string, error) {
		return runLedger(ctx, program, attemptEnv(workspaceID, sessionID, entryID, uint64(attempt)), defaultTimeouts())
	}, nil
}

// runLedger runs a ledger's program. It returns the printed state with its prefix, or "" for no
// record.
func runLedger(ctx context.Context, program command, env []string, limits timeouts) (string, error) {
	const prefix = "LEDGER_STATE_"
	answer, _, err := runForOutput(ctx, program, env, nil, limits)
	switch {
	case err != nil || answer == "":
		return "", err
	case len(strings.Fields(answer)) > 1:
		return "", fmt.Errorf("%s printed %q, which is more than one word", program.name(), answer)
	}
	return prefix + strings.TrimPrefix(answer, prefix), nil
}
