package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
)

// loadRow is a row of the table of a service under load.
type loadRow struct {
	name        string
	ours, river string // what the programs do; River may have no such case
	processes   int
	goroutines  string // in each process
	n           string // milliseconds or items
}

func loadRows() []loadRow {
	return []loadRow{
		{"publishes, 1 goroutine", "publish", "publish", 1, "1", "700"},
		{"the same through a wrapped store", "wrapped", "", 1, "1", "700"},
		{"publishes, 16 goroutines", "publish", "publish", 1, "16", "700"},
		{"64 goroutines", "publish", "publish", 1, "64", "700"},
		{"64, eight queues", "queues", "queues", 1, "64", "700"},
		{"64, dedupe ids", "dedupe", "", 1, "64", "700"},
		{"4 processes of 16 goroutines", "publish", "publish", 4, "16", "700"},
		{"16 processes of 1 goroutine", "publish", "publish", 16, "1", "700"},
		{"Enqueue, 1 goroutine", "enqueue", "publish", 1, "1", "2000"},
		{"Enqueue, 16 goroutines", "enqueue", "publish", 1, "16", "2000"},
		{"Enqueue, 16 processes of 1 goroutine", "enqueue", "publish", 16, "1", "10000"},
		{"Enqueue, 16 processes, with a subscriber", "enqueue-kept", "publish", 16, "1", "10000"},
		{"in transactions, 1 goroutine", "tx", "tx", 1, "1", "700"},
		{"in transactions, 16 goroutines", "tx", "tx", 1, "16", "700"},
		{"handled and acked, 16 workers", "consume", "lease", 1, "16", "2000"},
		{"the same, River's default acks", "consume", "deliver", 1, "16", "5000"},
	}
}

// Files are not compared with River, so they need fewer rounds.
const loadRounds, fileRounds = 3, 1

// loadPrograms are the paths of both builds of bench/embedded, and of bench/river.
type loadPrograms struct{ cgo, wasm, river string }

// underLoad makes the table of a service under load, beside River.
func underLoad(ctx context.Context, dir string, o options) (err error) {
	var programs loadPrograms
	if programs.cgo, err = embeddedProgram(ctx, dir, "cgo", o); err != nil {
		return err
	}
	if programs.river, err = riverProgram(ctx, dir, o); err != nil {
		return err
	}
	if o.soak > 0 {
		return soak(ctx, dir, programs, o)
	}

	if programs.wasm, err = embeddedProgram(ctx, dir, "wasm", o); err != nil {
		return err
	}

	const head = "| per second | SQLite | PostgreSQL | pgbouncer | River | PostgreSQL ÷ River | pgbouncer ÷ River |\n|---|---:|---:|---:|---:|---:|---:|\n"
	if _, err := fmt.Fprintf(os.Stdout, "%s, medians of %d rounds in turn (%d for files)\n\n"+head, machine(), loadRounds, fileRounds); err != nil {
		return err
	}

	for i, row := range loadRows() {
		if !strings.Contains(row.name, o.only) {
			continue
		}
		if err := row.measure(ctx, programs, dir, o.server, fmt.Sprint(filepath.Base(dir), "-", i)); err != nil {
			return fmt.Errorf("%s: %w", row.name, err)
		}
	}
	return nil
}

// measure prints the row, and the ratios of its rounds on standard error. Each round has new databases.
func (r loadRow) measure(ctx context.Context, programs loadPrograms, dir, server, prefix string) error {
	const direct, river, pooled = 2, 3, 4
	var rates, ratios [5][]float64
	cgo, wasm, what := programs.cgo, programs.wasm, r.ours+":"+r.goroutines

	for round := range loadRounds {
		name := fmt.Sprint(prefix, "-", round)
		for i, command := range [][]string{
			{cgo, "shared", what, filepath.Join(dir, name+"c.db"), r.n},
			{wasm, "shared", what, filepath.Join(dir, name+"w.db"), r.n},
			direct: {cgo, "shared", what, server + "&schema=" + name, r.n},
			river:  {programs.river, server, r.river, r.goroutines, r.n},
			pooled: {cgo, "shared", what, server + "&port=6432&schema=p" + name, r.n},
		} {
			if i < direct && (round >= fileRounds || r.ours == "tx" || strings.HasPrefix(r.ours, "enqueue")) || i == river && r.river == "" {
				continue
			}
			rate, err := totalRate(ctx, r.processes, command)
			if err != nil {
				return err
			}
			rates[i] = append(rates[i], rate)
		}
	}

	for round, rate := range rates[river] {
		ratios[direct], ratios[pooled] = append(ratios[direct], rates[direct][round]/rate), append(ratios[pooled], rates[pooled][round]/rate)
	}

	onFiles, beside := "", "| |"
	if rates[0] != nil { // bench/peers measures transactions on files, and Enqueue only publishes there
		onFiles = rounded(rates[0]) + " / " + rounded(rates[1])
	}
	if r.river != "" {
		beside = fmt.Sprintf("%s | %.2f | %.2f", rounded(rates[river]), median(ratios[direct]), median(ratios[pooled]))
		fmt.Fprintf(os.Stderr, "bench: %s: %.2f, through pgbouncer %.2f, at a load of %s\n", r.name, ratios[direct], ratios[pooled], load())
	}

	_, err := fmt.Fprintf(os.Stdout, "| %s | %s | %s | %s | %s |\n", r.name, onFiles, rounded(rates[direct]), rounded(rates[pooled]), beside)
	return err
}

// rounded returns the median with three significant digits, such as 12,300.
func rounded(rates []float64) string {
	rate, _ := strconv.ParseFloat(fmt.Sprintf("%.3g", median(rates)), 64)
	if n := int(rate); n >= 1000 {
		return fmt.Sprintf("%d,%03d", n/1000, n%1000)
	}
	return fmt.Sprintf("%.0f", rate)
}

// soak prints the rate on the server in each tenth of a long run, ours and then River's.
func soak(ctx context.Context, dir string, programs loadPrograms, o options) error {
	length, schema := fmt.Sprint(o.soak.Milliseconds()), o.server+"&schema="+filepath.Base(dir)
	for _, row := range []struct {
		name    string
		command []string
	}{
		{"tundish: publishes, 64 goroutines", []string{programs.cgo, "shared", "soak:64", schema + "-0", length}},
		{"River: publishes, 64 goroutines", []string{programs.river, o.server, "soak", "64", length}},
		{"tundish: published and handled, 16 of each", []string{programs.cgo, "shared", "soak-workers:16", schema + "-1", length}},
		{"River: published and handled, 16 of each", []string{programs.river, o.server, "soak-workers", "16", length}},
	} {
		if !strings.Contains(row.name, o.only) {
			continue
		}

		out, err := exec.CommandContext(ctx, row.command[0], row.command[1:]...).Output()
		if err != nil {
			return errors.Join(err, stderr(err))
		}
		if _, err := fmt.Fprintf(os.Stdout, "| %s |%s\n", row.name, out); err != nil {
			return err
		}
	}
	return nil
}

// totalRate starts processes, lets them begin together when all are ready, and adds their rates.
func totalRate(ctx context.Context, processes int, command []string) (total float64, err error) {
	input, start, err := os.Pipe()
	if err != nil {
		return 0, err
	}
	defer input.Close()
	defer start.Close()

	outputs := map[*exec.Cmd]io.Reader{}
	for range processes {
		cmd := exec.CommandContext(ctx, command[0], command[1:]...)
		pipe, err := cmd.StdoutPipe()
		if err != nil {
			return 0, err
		}
		cmd.Stdin, cmd.Stderr = input, cmd.Stdout
		if err := cmd.Start(); err != nil {
			return 0, err
		}

		output := bufio.NewReader(pipe)
		if line, _ := output.ReadString('\n'); line != "ready\n" {
			return 0, errors.New(line)
		}
		outputs[cmd] = output
	}

	err = start.Close()
	for cmd, output := range outputs {
		var rate float64
		text, _ := io.ReadAll(output)
		if _, unread := fmt.Sscan(string(text), &rate); cmd.Wait() != nil || unread != nil {
			err = fmt.Errorf("%s failed: %s", command[0], text)
		}
		total += rate
	}
	return total, err
}
