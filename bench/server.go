package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// serverRounds is how often each cell of the table is taken, in turn with the others of
// its row.
const serverRounds = 7

// system is what publishes and delivers: tundish at one of its places, or River.
type system struct {
	name    string
	program string // which prints a rate, a median and a 99th percentile
	args    []string
	place   string // the database of tundish; empty for River
}

// server makes the table of a database on a PostgreSQL server.
func server(ctx context.Context, dir string, p program, o options) error {
	embedded, river := filepath.Join(dir, "embedded"), filepath.Join(dir, "river")
	if err := buildGo(ctx, p.name == "cgo", embedded, "./bench/embedded"); err != nil {
		return err
	}

	file := filepath.Join(dir, "x.db")
	schema := "&schema=" + filepath.Base(dir)
	systems := []system{
		{"file", embedded, []string{"app", "", file}, file},
		{"server", embedded, []string{"app", "", o.server + schema}, o.server + schema},
		{"pgbouncer", embedded, []string{"app", "", o.server + "&port=6432" + schema}, o.server + "&port=6432" + schema},
	}

	build := exec.CommandContext(ctx, "go", "build", "-o", river, ".")
	build.Dir = "bench/river"
	if out, err := build.CombinedOutput(); err != nil {
		fmt.Fprintf(os.Stderr, "bench: River is left out: %v\n%s", err, out)
	} else {
		systems = append(systems, system{name: "River", program: river, args: []string{o.server, ""}})
	}

	var b strings.Builder
	fmt.Fprintf(&b, "%s, medians of %d rounds in turn\n\n| what |", machine(), serverRounds)
	for _, s := range systems {
		fmt.Fprintf(&b, " %s |", s.name)
	}
	b.WriteString(" server : River |\n|---|" + strings.Repeat("---:|", len(systems)+1) + "\n")

	for _, row := range []struct{ name, what, clients, n string }{
		{"publishes a second (p99 in ms), 1 client", "publish", "1", "1000"},
		{"the same, 16 clients", "publish", "16", "1000"},
		{"the same, 64 clients", "publish", "64", "1000"},
		{"deliveries a second (p99 in ms), one by one", "deliver", "1", "200"},
		{"the same with lease and ack", "lease", "1", "200"},
	} {
		if !strings.Contains(row.name, o.only) {
			continue
		}
		if err := serverRow(ctx, &b, systems, row.name, row.what, row.clients, row.n); err != nil {
			return err
		}
	}

	if err := wholeProcesses(ctx, &b, dir, p.path, systems[:3], o); err != nil {
		return err
	}
	_, err := os.Stdout.WriteString(b.String())
	return err
}

// serverRow takes one row. The ratio is the median of those of the rounds: how much longer
// the server needs than River for one.
func serverRow(ctx context.Context, b *strings.Builder, systems []system, name, what, clients, n string) error {
	rates, late, ratios := make([][]float64, len(systems)), make([][]float64, len(systems)), []float64{}
	for range serverRounds {
		for i, s := range systems {
			args := slices.Clone(s.args)
			if s.place != "" {
				args[1] = what + ":" + clients
			} else {
				args[1] = what
				args = append(args, clients)
			}

			out, err := exec.CommandContext(ctx, s.program, append(args, n)...).Output()
			var rate, middle, p99 float64
			if err == nil {
				_, err = fmt.Sscan(string(out), &rate, &middle, &p99)
			}
			if err != nil {
				return fmt.Errorf("%s, %s: %w", name, s.name, errors.Join(err, stderr(err)))
			}
			rates[i], late[i] = append(rates[i], rate), append(late[i], p99)
		}
		if len(systems) == 4 {
			ratios = append(ratios, rates[3][len(rates[3])-1]/rates[1][len(rates[1])-1])
		}
	}

	fmt.Fprintf(b, "| %s |", name)
	for i := range systems {
		fmt.Fprintf(b, " %.0f (%.0f) |", median(rates[i]), median(late[i]))
	}
	if len(ratios) > 0 {
		fmt.Fprintf(b, " %.1f", median(ratios))
	}
	b.WriteString(" |\n")
	fmt.Fprintln(os.Stderr, "bench:", name)
	return nil
}

// stderr returns what a program has said.
func stderr(err error) error {
	var exit *exec.ExitError
	if errors.As(err, &exit) {
		return errors.New(string(exit.Stderr))
	}
	return nil
}

// wholeProcesses times the commands that hooks run. On a server, hooks start tundish-net.
func wholeProcesses(ctx context.Context, b *strings.Builder, dir, path string, systems []system, o options) error {
	for n, c := range cases()[:3] {
		if !strings.Contains(c.name, o.only) {
			continue
		}

		var measures []*measure
		for i, s := range systems {
			p, db := program{s.name, path}, filepath.Join(dir, fmt.Sprintf("whole%d.db", n))
			if i > 0 {
				p.path, db = path+"-net", fmt.Sprint(s.place, s.name, n)
			}
			m, err := prepare(ctx, db, filepath.Join(dir, "whole.yml"), p, c, o.runs+warmUp)
			if err != nil {
				return err
			}
			measures = append(measures, m)
		}

		if err := inTurn(measures, o.runs); err != nil {
			return err
		}

		fmt.Fprintf(b, "| %s, the whole process, ms |", c.name)
		for _, m := range measures {
			fmt.Fprintf(b, " %.1f |", ms(median(m.wall)))
		}
		b.WriteString(" | |\n")
		fmt.Fprintln(os.Stderr, "bench:", c.name)
	}
	return nil
}
