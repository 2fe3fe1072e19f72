package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"time"
)

// fleetRow is a row of the table of replicas.
type fleetRow struct {
	name     string
	words    string // see bench/replica
	replicas int
	trip     time.Duration
	pooled   bool
	river    bool
}

func fleetRows() (rows []fleetRow) {
	const far = 5 * time.Millisecond
	rows = []fleetRow{
		{name: "5 ms, a mixed service", words: "publish mixed", replicas: 8, trip: far, river: true},
		{name: "5 ms, a mixed service at 100 jobs a second", words: "publish mixed steady", replicas: 8, trip: far, river: true},
	}
	for _, trip := range []time.Duration{time.Millisecond, far} {
		for _, row := range []fleetRow{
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

// fleetPrograms are the paths of the replicas. earlier is empty without -beside.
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
	const head = "| jobs a second | tundish | River | tundish ÷ River | round trips a job | under the lock | ms to start | ms to publish | with River | %s |\n" +
		"|---|---:|---:|---:|---:|---:|---:|---:|---:|---:|\n"
	if _, err := fmt.Fprintf(os.Stdout, "%s, medians of %d rounds in turn\n\n"+head, machine(), o.fleet, cmp.Or(o.beside, "-beside")); err != nil {
		return err
	}
	for _, row := range fleetRows() {
		if !only.MatchString(row.name) {
			continue
		}
		if err := row.measure(ctx, dir, programs, o); err != nil {
			return fmt.Errorf("%s: %w", row.name, err)
		}
	}
	return nil
}

func buildReplicas(ctx context.Context, dir string, o options) (programs fleetPrograms, err error) {
	if programs.river, err = riverProgram(ctx, dir, o); err != nil {
		return programs, err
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

// measure prints the row, and the rates of its rounds on standard error.
func (r fleetRow) measure(ctx context.Context, dir string, programs fleetPrograms, o options) error {
	const ours, river, earlier = 0, 1, 2
	var rates, publishTimes [3][]float64
	var ratios, trips, lockedTrips, delays []float64
	for range o.fleet {
		for i, program := range []string{ours: programs.ours, river: programs.river, earlier: programs.earlier} {
			if program == "" || i == river && !r.river {
				continue
			}
			run := &fleetRun{fleetRow: r, program: program, isRiver: i == river}
			got, err := run.run(ctx, dir, o.server)
			if err != nil {
				return fmt.Errorf("%s: %w", filepath.Base(program), err)
			}
			rates[i], publishTimes[i] = append(rates[i], got.rate), append(publishTimes[i], got.publishTime)
			if i == ours {
				trips, lockedTrips, delays = append(trips, got.tripsPerJob), append(lockedTrips, got.lockedTrips), append(delays, got.delay)
			}
		}
	}
	for round, rate := range rates[river] {
		ratios = append(ratios, rates[ours][round]/rate)
	}
	besideRiver, publishWithRiver, besideEarlier := "|", "", ""
	if r.river {
		besideRiver = fmt.Sprintf("%s | %.2f", rounded(rates[river]), median(ratios))
		publishWithRiver = fmt.Sprintf("%.1f", median(publishTimes[river]))
	}
	if programs.earlier != "" {
		besideEarlier = rounded(rates[earlier])
	}
	fmt.Fprintf(os.Stderr, "bench: %s: %.0f, at a load of %s\n", r.name, rates, load())
	_, err := fmt.Fprintf(os.Stdout, "| %s | %s | %s | %.1f | %.2f | %.0f | %.1f | %s | %s |\n", r.name, rounded(rates[ours]), besideRiver,
		median(trips), median(lockedTrips), median(delays), median(publishTimes[ours]), publishWithRiver, besideEarlier)
	return err
}
