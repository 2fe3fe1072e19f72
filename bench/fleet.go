package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// fleetRow is a row of the table of replicas.
type fleetRow struct {
	name     string
	words    string // see bench/replica
	replicas int
	trip     time.Duration
	slow     slowCommits
	pooled   bool
	river    bool
	enqueue  bool // also measure replicas that call Enqueue in place of Publish
}

// slowFleetRows have the commits of a hosted server, which is 1 ms away.
func slowFleetRows() []fleetRow {
	fastDisk, slowDisk := slowCommits{disk: 2 * time.Millisecond}, slowCommits{disk: 5 * time.Millisecond}
	standby := slowCommits{standby: 5 * time.Millisecond}
	rows := []fleetRow{
		{name: "slow disk (2 ms), lone publishers", words: "publish alone", replicas: 16, slow: fastDisk},
		{name: "slow disk (5 ms), lone publishers", words: "publish alone", replicas: 16, slow: slowDisk},
		{name: "slow standby (5 ms), lone publishers", words: "publish alone", replicas: 16, slow: standby},
		{name: "slow disk (2 ms), all publish and work", words: "publish", replicas: 16, slow: fastDisk},
		{name: "slow disk (5 ms), all publish and work", words: "publish", replicas: 16, slow: slowDisk},
		{name: "slow standby (5 ms), all publish and work", words: "publish", replicas: 16, slow: standby},
		{name: "slow disk (5 ms), a mixed service", words: "publish mixed", replicas: 8, slow: slowDisk},
		{name: "slow disk (5 ms), a mixed service at 100 jobs a second", words: "publish mixed steady", replicas: 8, slow: slowDisk},
	}
	for i := range rows {
		rows[i].trip, rows[i].river = time.Millisecond, true
		rows[i].enqueue = !strings.Contains(rows[i].words, "mixed") // those jobs have dedupe ids or delays
	}
	return rows
}

func fleetRows() (rows []fleetRow) {
	const far = 5 * time.Millisecond
	rows = []fleetRow{
		{name: "5 ms, a mixed service", words: "publish mixed", replicas: 8, trip: far, river: true},
		{name: "5 ms, a mixed service at 100 jobs a second", words: "publish mixed steady", replicas: 8, trip: far, river: true},
	}

	for _, trip := range []time.Duration{time.Millisecond, far} {
		for _, row := range []fleetRow{
			{name: "lone publishers", words: "publish alone", replicas: 16, river: true},
			{name: "all publish and work", words: "publish", replicas: 16, river: true},
			{name: "one full queue", words: "drain", replicas: 16, river: true},
			{name: "published in transactions", words: "publish tx", replicas: 16, river: true},
			{name: "with a filter", words: "publish filter", replicas: 16},
			{name: "one job in twenty fails once", words: "publish fail", replicas: 16},
		} {
			row.name, row.trip = fmt.Sprintf("%d ms, %s", trip.Milliseconds(), row.name), trip
			rows = append(rows, row)
		}
	}

	return append(rows,
		fleetRow{name: "5 ms, through pgbouncer", words: "publish", replicas: 16, trip: far, pooled: true},
		fleetRow{name: "5 ms, four replicas", words: "publish", replicas: 4, trip: far, river: true},
		fleetRow{name: "5 ms, one replica", words: "publish", replicas: 1, trip: far, river: true},
		fleetRow{name: "0 ms, ten transactions a second", words: "publish tx seldom", replicas: 1},
	)
}

// fleetPrograms are the paths of the replicas. earlier is empty without -beside, and river with -river=false.
type fleetPrograms struct{ ours, earlier, river string }

// fleet makes the table of replicas that share a distant server, beside River.
func fleet(ctx context.Context, dir string, o options) error {
	only, err := regexp.Compile(o.only)
	if err != nil {
		return err
	}
	programs, err := buildReplicas(ctx, dir, o)
	if err != nil {
		return err
	}

	columns := fleetColumns(cmp.Or(o.beside, "-beside"))
	const head = "%s, medians of %d rounds in turn\n\n| jobs a second | %s |\n|---|%s\n"
	if _, err := fmt.Fprintf(os.Stdout, head, machine(), o.fleet, strings.Join(columns, " | "), strings.Repeat("---:|", len(columns))); err != nil {
		return err
	}

	for _, row := range slices.Concat(slowFleetRows(), fleetRows()) {
		if !only.MatchString(row.name) {
			continue
		}
		if err := row.slow.during(ctx, dir, o.server, func() error { return row.measure(ctx, dir, programs, o) }); err != nil {
			return fmt.Errorf("%s: %w", row.name, err)
		}
	}
	return nil
}

func buildReplicas(ctx context.Context, dir string, o options) (programs fleetPrograms, err error) {
	if o.river {
		if programs.river, err = riverProgram(ctx, dir, o); err != nil {
			return programs, err
		}
	}
	programs.ours, programs.earlier, err = buildBeside(ctx, dir, "replica", o)
	return programs, err
}

// buildBeside builds a program of this folder with today's library, and with that of -beside if it is set.
func buildBeside(ctx context.Context, dir, name string, o options) (ours, earlier string, err error) {
	ours, found := o.prebuilt(name)
	if !found {
		ours = filepath.Join(dir, name)
		err = buildGo(ctx, true, ours, "./bench/"+name)
	}
	if err != nil || o.beside == "" {
		return ours, "", err
	}
	if earlier, found = o.prebuilt(name + "-" + o.beside); found {
		return ours, earlier, nil
	}
	source := filepath.Join(dir, "earlier")
	earlier = filepath.Join(dir, name+"-earlier")
	if err := unpackCommit(ctx, o.beside, source, "bench/"+name); err != nil {
		return "", "", err
	}
	return ours, earlier, buildGoIn(ctx, source, true, earlier, "./bench/"+name)
}

// unpackCommit puts the files of a commit into a new folder, with today's version of one benchmark.
func unpackCommit(ctx context.Context, commit, folder, benchmark string) error {
	const unpack = `mkdir "$2" && git archive -o "$2.tar" "$1" && tar -xf "$2.tar" -C "$2" && cp -R "$3" "$2/bench"`
	if out, err := exec.CommandContext(ctx, "sh", "-c", unpack, "sh", commit, folder, benchmark).CombinedOutput(); err != nil {
		return fmt.Errorf("%q cannot be unpacked; give a commit of this repository: %w\n%s", commit, err, out)
	}
	return nil
}

// fleetRounds has the results of one program in a row. It is empty if the row leaves that program out.
type fleetRounds []fleetFigures

// withPublishes leaves out the rounds that timed no publish, such as those that only drain a queue.
func (rounds fleetRounds) withPublishes() fleetRounds {
	return slices.DeleteFunc(slices.Clone(rounds), func(round fleetFigures) bool { return round.publishTime == 0 })
}

// cell formats the median of a figure.
func (rounds fleetRounds) cell(format string, figure func(round int) float64) string {
	if len(rounds) == 0 {
		return ""
	}
	var figures []float64
	for round := range rounds {
		figures = append(figures, figure(round))
	}
	return fmt.Sprintf(format, median(figures))
}

// These are the programs of a row, in the order of their columns.
const (
	ourReplica = iota
	pollingRiver
	rarelyPollingRiver
	shippedRiver
	earlierReplica
	enqueuingReplica
	replicaKinds
)

// paths returns the program of each kind, or an empty path if the row leaves that kind out.
func (r fleetRow) paths(programs fleetPrograms) [replicaKinds]string {
	paths := [replicaKinds]string{ourReplica: programs.ours, earlierReplica: programs.earlier}
	if r.river {
		paths[pollingRiver], paths[shippedRiver] = programs.river, programs.river
	}
	if hasWorkers := !strings.Contains(r.words, "alone"); r.river && hasWorkers {
		paths[rarelyPollingRiver] = programs.river
	}
	if r.enqueue {
		paths[enqueuingReplica] = programs.ours
	}
	return paths
}

// measure prints the row, and the rates of its rounds on standard error.
func (r fleetRow) measure(ctx context.Context, dir string, programs fleetPrograms, o options) error {
	var results [replicaKinds]fleetRounds
	var rates [replicaKinds][]float64
	for range o.fleet {
		for kind, program := range r.paths(programs) {
			if program == "" {
				continue
			}
			run := &fleetRun{fleetRow: r, program: program, isRiver: program == programs.river, options: o}
			switch kind {
			case rarelyPollingRiver:
				run.words += " rarely"
			case shippedRiver:
				run.words += " shipped"
			case enqueuingReplica:
				run.words += " enqueue"
			}

			got, err := run.run(ctx, dir, o.server)
			if err != nil && run.isRiver { // on an overloaded machine, it sometimes leaves jobs waiting for over a minute
				fmt.Fprintf(os.Stderr, "bench: %s: repeating a round of River: %v\n", r.name, err)
				got, err = run.run(ctx, dir, o.server)
			}
			if err != nil {
				return fmt.Errorf("%s: %w", filepath.Base(program), err)
			}

			results[kind], rates[kind] = append(results[kind], got), append(rates[kind], got.rate)
		}
	}

	fmt.Fprintf(os.Stderr, "bench: %s: %.0f, at a load of %s\n", r.name, rates, load())
	_, err := fmt.Fprintf(os.Stdout, "| %s | %s |\n", r.name, strings.Join(fleetCells(results), " | "))
	return err
}

func fleetColumns(earlier string) []string {
	return []string{
		"tundish", "River without notifications", "ratio", "River polling once a second", "ratio", "River as shipped", "ratio",
		earlier, "ratio", "Enqueue", "÷ the fastest River",
		"ms to publish", "River without notifications", "River polling once a second", "River as shipped", earlier, "Enqueue",
		"round trips a job", "under the lock", "ms to start",
	}
}

// fleetCells returns a cell for each of fleetColumns. A ratio is our rate divided by another in the same round.
func fleetCells(results [replicaKinds]fleetRounds) (cells []string) {
	ours := results[ourReplica]
	for kind, rounds := range results[:enqueuingReplica] {
		cells = append(cells, rounds.cell("%.0f", func(i int) float64 { return rounds[i].rate }))
		if kind != ourReplica {
			cells = append(cells, rounds.cell("%.2f", func(i int) float64 { return ours[i].rate / rounds[i].rate }))
		}
	}
	cells = append(cells, enqueueCells(results)...)
	for _, rounds := range results {
		timed := rounds.withPublishes()
		cells = append(cells, timed.cell("%.1f", func(i int) float64 { return timed[i].publishTime }))
	}
	timed := ours.withPublishes()
	return append(cells,
		ours.cell("%.1f", func(i int) float64 { return ours[i].tripsPerJob }),
		timed.cell("%.2f", func(i int) float64 { return timed[i].lockedTrips }),
		timed.cell("%.0f", func(i int) float64 { return timed[i].delay }),
	)
}

// enqueueCells returns the rate with Enqueue, and its ratio to the fastest River of the same round.
func enqueueCells(results [replicaKinds]fleetRounds) []string {
	rounds := results[enqueuingReplica]
	fastestRiver := func(round int) (rate float64) {
		for _, river := range results[pollingRiver : shippedRiver+1] {
			if len(river) > 0 {
				rate = max(rate, river[round].rate)
			}
		}
		return rate
	}

	rate, ratio := rounds.cell("%.0f", func(i int) float64 { return rounds[i].rate }), ""
	if len(results[pollingRiver]) > 0 {
		ratio = rounds.cell("%.2f", func(i int) float64 { return rounds[i].rate / fastestRiver(i) })
	}
	return []string{rate, ratio}
}
