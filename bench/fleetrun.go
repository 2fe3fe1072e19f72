package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/bench/internal/delay"
)

const (
	fleetCounted   = 2 * time.Second // how long replicas publish after their warm-up
	fleetPatience  = time.Minute     // after this, a job counts as lost
	fullQueue      = 10_000
	jobsPerReplica = 1_000_000
)

// fleetRun is one run of a row with one program. Its processes append their events to one file.
type fleetRun struct {
	fleetRow
	program string
	isRiver bool
	options options
	events  *os.File
}

// warmUp is the time that is not counted. Replicas start one after the other, because the first transactions
// of each hold the lock across round trips, and each new connection makes its plans under the lock.
func (r *fleetRun) warmUp() time.Duration {
	forEach := time.Second / 4
	if r.isMixed() { // each has several subscriptions and connections
		forEach *= 6
	}
	needsNoLock := strings.Contains(r.words, "tx") || strings.Contains(r.words, "enqueue")
	if needsNoLock { // a backlog then grows while the workers start
		forEach *= 2
	}
	warmUp := cmp.Or(r.options.warmUp, time.Second+time.Duration(r.replicas)*forEach)
	if r.isRiver { // its replicas share no lock, so they start together
		return warmUp / 2
	}
	return warmUp
}

func (r *fleetRun) isMixed() bool { return strings.Contains(r.words, "mixed") }

func (r *fleetRun) length() time.Duration {
	counted := fleetCounted
	if r.isMixed() { // its delayed jobs come in waves
		counted *= 5
	}
	return r.warmUp() + cmp.Or(r.options.counted, counted)
}

// fleetFigures are the results of a run.
type fleetFigures struct {
	rate        float64 // jobs a second
	tripsPerJob float64
	lockedTrips float64 // for each job that was published after the warm-up: round trips inside a write transaction
	publishTime float64 // the median milliseconds of those publishes
	delay       float64 // the median milliseconds from the end of such a publish to its handler
}

// run fails if a job is lost or handled twice.
func (r *fleetRun) run(ctx context.Context, dir, server string) (got fleetFigures, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	name := fmt.Sprint("fleet", time.Now().UnixMicro())
	if r.events, err = os.OpenFile(filepath.Join(dir, name), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600); err != nil {
		return got, err
	}
	defer r.events.Close()
	parsed, err := url.Parse(server)
	if err != nil {
		return got, err
	}
	socket, schema := filepath.Join(parsed.Query().Get("host"), ".s.PGSQL.5432"), "&schema="+name
	if r.pooled {
		socket = strings.TrimSuffix(socket, "5432") + "6432"
	}
	if r.isRiver {
		schema = ""
	}
	if err := r.command(ctx, server+schema, "fill "+r.words, 0, fullQueue).Run(); err != nil {
		return got, err
	}
	proxy, err := delay.Start(ctx, socket, r.trip)
	if err != nil {
		return got, err
	}

	distant := fmt.Sprintf("postgres://%s@%s/postgres?sslmode=disable", parsed.User, proxy.Addr())
	began, err := r.runReplicas(ctx, distant+schema, func() { proxy.Locked.Store(0) })
	if err != nil {
		return got, err
	}
	log, err := r.readEvents()
	if err != nil {
		return got, err
	}
	if log.repeated > 0 {
		return got, fmt.Errorf("%d jobs were handled twice", log.repeated)
	}
	var delays, publishTimes []float64
	for job, published := range log.published {
		if begun := log.begun[job]; begun > began.Add(r.warmUp()).UnixMicro() {
			publishTimes = append(publishTimes, float64(published-begun)/1000)
			delays = append(delays, float64(log.handled[job]-published)/1000)
		}
	}
	got = fleetFigures{rate: r.rate(log, began), tripsPerJob: float64(proxy.Trips.Load()) / float64(len(log.handled))}
	if len(publishTimes) > 0 {
		got.lockedTrips, got.publishTime = float64(proxy.Locked.Load())/float64(len(publishTimes)), median(publishTimes)
		got.delay = median(delays)
	}
	return got, nil
}

func (r *fleetRun) command(ctx context.Context, address, words string, firstJob, amount int) *exec.Cmd {
	cmd := exec.CommandContext(ctx, r.program, address, "replica "+words, strconv.Itoa(firstJob), strconv.Itoa(amount))
	cmd.Stdout, cmd.Stderr = r.events, os.Stderr
	return cmd
}

// runReplicas lets all replicas begin together, and stops them when each job has been handled. It
// calls warmedUp at the end of the warm-up.
func (r *fleetRun) runReplicas(ctx context.Context, address string, warmedUp func()) (began time.Time, err error) {
	inputs := map[*exec.Cmd]io.WriteCloser{}
	defer func() {
		for _, input := range inputs {
			_ = input.Close()
		}
		for cmd := range inputs {
			err = errors.Join(err, cmd.Wait())
		}
	}()
	for i := range r.replicas {
		cmd := r.command(ctx, address, r.words, (i+1)*jobsPerReplica, int(r.length().Milliseconds()))
		input, err := cmd.StdinPipe()
		if err == nil {
			err = cmd.Start()
		}
		if err != nil {
			return began, err
		}
		inputs[cmd] = input
	}
	if err := r.await(ctx, func(log fleetLog) bool { return log.ready == r.replicas }); err != nil {
		return began, err
	}

	began = time.Now()
	for _, input := range inputs {
		if _, err := input.Write([]byte("\n")); err != nil {
			return began, err
		}
	}
	defer time.AfterFunc(r.warmUp(), warmedUp).Stop()
	if r.publishes() {
		time.Sleep(r.length()) // reading the events meanwhile would take processor time
	}
	return began, r.await(ctx, func(log fleetLog) bool { return log.done == r.replicas && log.unhandled() == 0 })
}

func (r *fleetRun) publishes() bool { return strings.Contains(r.words, "publish") }

func (r *fleetRun) await(ctx context.Context, holds func(fleetLog) bool) error {
	for end := time.Now().Add(fleetPatience); ctx.Err() == nil; time.Sleep(200 * time.Millisecond) {
		log, err := r.readEvents()
		if err != nil || holds(log) {
			return err
		}
		if time.Now().After(end) {
			return fmt.Errorf("%d jobs were lost, and %d of %d replicas came to an end", log.unhandled(), log.done, r.replicas)
		}
	}
	return ctx.Err()
}

// rate returns the jobs a second after the warm-up. For a full queue, it leaves out the start and the end.
//
// Workers that catch up on the warm-up's backlog handle more jobs than are published meanwhile. They cannot keep
// that up, so the lower of the two rates counts. Otherwise, a program would gain by starting slowly.
func (r *fleetRun) rate(log fleetLog, began time.Time) float64 {
	if !r.publishes() {
		times := slices.Sorted(maps.Values(log.handled))
		return rateBetween(log.handled, times[len(times)/5], times[len(times)*19/20])
	}
	from, to := began.Add(r.warmUp()).UnixMicro(), began.Add(r.length()).UnixMicro()
	return min(rateBetween(log.published, from, to), rateBetween(log.handled, from, to))
}

// rateBetween returns the events a second between two times. All times are in Unix microseconds.
func rateBetween(events map[string]int64, from, to int64) float64 {
	var count float64
	for _, at := range events {
		if from <= at && at < to {
			count++
		}
	}
	return count * 1e6 / float64(to-from)
}

// fleetLog sums up the events of a run.
type fleetLog struct {
	ready, done        int              // replicas
	published, handled map[string]int64 // when that happened to each job, in Unix microseconds
	begun              map[string]int64 // when the publish of each job began
	repeated           int
}

func (log fleetLog) unhandled() (jobs int) {
	for job := range log.published {
		if log.handled[job] == 0 {
			jobs++
		}
	}
	return jobs
}

func (r *fleetRun) readEvents() (fleetLog, error) {
	log := fleetLog{published: map[string]int64{}, handled: map[string]int64{}, begun: map[string]int64{}}
	text, err := os.ReadFile(r.events.Name())
	for line := range strings.Lines(string(text)) {
		if !strings.HasSuffix(line, "\n") {
			break
		}

		switch words := strings.Fields(line); words[0] {
		case "ready":
			log.ready++
		case "done":
			log.done++
		case "published":
			log.published[words[1]], _ = strconv.ParseInt(words[2], 10, 64)
			if len(words) > 5 {
				log.begun[words[1]], _ = strconv.ParseInt(words[5], 10, 64)
			}
		case "handled":
			if log.handled[words[1]] != 0 {
				log.repeated++
			}
			log.handled[words[1]], _ = strconv.ParseInt(words[2], 10, 64)
		}
	}

	if strings.Contains(r.words, "alone") { // without workers, a job ends with its publish
		log.handled = log.published
	}
	return log, err
}
