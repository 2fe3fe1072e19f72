package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
)

// payload is a small event, of about 200 bytes.
func payload() string {
	return `{"action":"opened","number":42,"text":"` + strings.Repeat("x", 160) + `"}`
}

// testCase is a command to be timed, and the commands that prepare its database.
type testCase struct {
	name    string
	prepare func(runs int) []step
	args    []string
	config  string // besides the format
}

// step is a command that prepares a database.
type step struct {
	args []string
}

func cases() []testCase {
	item := step{args: []string{"publish", "q", payload()}}
	bound := step{args: []string{"subscribe", "s", "--as", "w", "--queue", "q"}}
	pulled := step{args: []string{"pull", "s", "--as", "w"}}
	accept := step{args: []string{"outbox", "accept", "w", "s", payload()}}

	return []testCase{
		{
			name:    "publish of a small item",
			prepare: func(int) []step { return []step{item} },
			args:    item.args,
		},
		{
			name:    "pull with nothing new",
			prepare: func(int) []step { return []step{item, bound, pulled} },
			args:    pulled.args,
		},
		{
			name: "pull of four items",
			prepare: func(runs int) []step {
				four := step{args: append(append([]string{}, bound.args...), "--limit", "4")}
				return append([]step{item, four}, slices.Repeat([]step{item}, 4*runs)...)
			},
			args: append(append([]string{}, pulled.args...), "--max-bytes", "2048"),
		},
		{
			name: "pull --due, ten idle filters",
			prepare: func(int) []step {
				steps := []step{item}
				for i := range 10 {
					steps = append(steps, step{args: []string{
						"subscribe", fmt.Sprintf("s%d", i), "--as", "w", "--queue", "q", "--filter", `.payload.action == "closed"`,
					}})
				}
				return append(steps, step{args: []string{"pull", "--due", "--as", "w"}})
			},
			args: []string{"pull", "--due", "--as", "w"},
		},
		{
			name:    "outbox accept",
			prepare: func(int) []step { return []step{accept} },
			args:    accept.args,
			config:  "outbox:\n  cap: 1000000\n", // all runs accept for one session
		},
		{
			name:    "outbox list of ten entries",
			prepare: func(int) []step { return slices.Repeat([]step{accept}, 10) },
			args:    []string{"outbox", "list", "w", "s"},
		},
		{name: "--version", prepare: func(int) []step { return nil }, args: []string{"--version"}},
	}
}

// prepare makes the database of one case for so many runs, and its configuration.
func prepare(ctx context.Context, db, config string, p program, c testCase, runs int) (*measure, error) {
	if err := os.WriteFile(config, []byte("format: 1\n"+c.config), 0o600); err != nil {
		return nil, err
	}
	global := []string{p.path, "--db", db, "--config", config}
	for _, step := range c.prepare(runs) {
		args := append(append([]string{}, global...), step.args...)
		cmd := exec.CommandContext(ctx, args[0], args[1:]...)
		if out, err := cmd.CombinedOutput(); err != nil {
			return nil, fmt.Errorf("%w\n%s", err, out)
		}
	}
	return &measure{name: c.name, program: p.name, args: append(global, c.args...)}, nil
}
