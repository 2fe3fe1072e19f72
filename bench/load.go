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
	"slices"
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
		{"publishes, 1 goroutine", "publish", "publish", 1, "1", "500"},
		{"publishes, 16 goroutines", "publish", "publish", 1, "16", "1000"},
		{"publishes, 64 goroutines", "publish", "publish", 1, "64", "1000"},
		{"64 goroutines, eight queues", "queues", "queues", 1, "64", "700"},
		{"64 goroutines, dedupe ids", "dedupe", "", 1, "64", "500"},
		{"64 goroutines, a queue at its limit", "full", "", 1, "64", "500"},
		{"4 processes of 16 goroutines", "publish", "publish", 4, "16", "700"},
		{"16 processes of 1 goroutine", "publish", "publish", 16, "1", "700"},
		{"handled and acked, 16 workers", "consume", "lease", 1, "16", "3000"},
		{"16 workers, River stores results later", "consume", "deliver", 1, "16", "5000"},
	}
}

// Files are not compared with River, so they need fewer rounds.
const loadRounds, fileRounds = 5, 3

// underLoad makes the table of a service under load, beside River.
func underLoad(ctx context.Context, dir string, o options) error {
	for _, p := range built(dir) {
		if err := buildGo(ctx, p.name == "cgo", p.path, "./bench/embedded"); err != nil {
			return err
		}
	}
	if out, err := exec.CommandContext(ctx, "go", "build", "-C", "bench/river", "-o", filepath.Join(dir, "river")).CombinedOutput(); err != nil {
		return fmt.Errorf("building River: %w\n%s", err, out)
	}
	const head = "| per second | file, cgo | file, wasm | server | River | server : River (range) |\n|---|---:|---:|---:|---:|---:|\n"
	if _, err := fmt.Fprintf(os.Stdout, "%s, medians of %d rounds in turn (%d for files)\n\n"+head, machine(), loadRounds, fileRounds); err != nil {
		return err
	}
	for i, row := range loadRows() {
		if !strings.Contains(row.name, o.only) {
			continue
		}
		if err := row.measure(ctx, dir, o.server, fmt.Sprint(filepath.Base(dir), "-", i)); err != nil {
			return fmt.Errorf("%s: %w", row.name, err)
		}
	}
	return nil
}

// measure prints the row. Each round has new databases.
func (r loadRow) measure(ctx context.Context, dir, server, prefix string) error {
	var rates [4][]float64
	var ratios []float64
	cgo, wasm, what := built(dir)[0].path, built(dir)[1].path, r.ours+":"+r.goroutines
	for round := range loadRounds {
		name := fmt.Sprint(prefix, "-", round)
		for i, command := range [][]string{
			{cgo, "shared", what, filepath.Join(dir, name+"c.db"), r.n},
			{wasm, "shared", what, filepath.Join(dir, name+"w.db"), r.n},
			{cgo, "shared", what, server + "&schema=" + name, r.n},
			{filepath.Join(dir, "river"), server, r.river, r.goroutines, r.n},
		} {
			if i < 2 && round >= fileRounds || i == 3 && r.river == "" {
				continue
			}
			rate, err := totalRate(ctx, r.processes, command)
			if err != nil {
				return err
			}
			if rates[i] = append(rates[i], rate); i == 3 {
				ratios = append(ratios, rates[2][round]/rate)
			}
		}
	}
	river := "|"
	if r.river != "" {
		river = fmt.Sprintf("%.0f | %.2f (%.2f–%.2f)", median(rates[3]), median(ratios), slices.Min(ratios), slices.Max(ratios))
	}
	_, err := fmt.Fprintf(os.Stdout, "| %s | %.0f | %.0f | %.0f | %s |\n", r.name, median(rates[0]), median(rates[1]), median(rates[2]), river)
	return err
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
