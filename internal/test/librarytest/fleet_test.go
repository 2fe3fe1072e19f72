package librarytest

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
)

// badNetwork delays each answer by a millisecond, and can cut all connections.
type badNetwork struct {
	net.Listener
	clients sync.Map
}

type slowWriter struct{ io.Writer }

func (w slowWriter) Write(data []byte) (int, error) {
	time.Sleep(time.Millisecond) // the distance
	return w.Writer.Write(data)
}

func newBadNetwork(t *testing.T, server *pgtest.Server) *badNetwork {
	socket := filepath.Join(must(url.Parse(server.Address("s"))).Query().Get("host"), ".s.PGSQL.5432")
	n := &badNetwork{Listener: must(net.Listen("tcp", "127.0.0.1:0"))}
	t.Cleanup(func() { _ = n.Close(); n.cut() })
	go func() {
		for client, err := n.Accept(); err == nil; client, err = n.Accept() {
			n.clients.Store(client, true)
			go func() {
				defer client.Close()
				if server, err := net.Dial("unix", socket); err == nil {
					go func() { _, _ = io.Copy(server, client); _ = server.Close() }()
					_, _ = io.Copy(slowWriter{client}, server)
				}
			}()
		}
	}()
	return n
}

func (n *badNetwork) cut() {
	for client := range n.clients.Range {
		n.clients.Delete(client)
		_ = client.(net.Conn).Close()
	}
}

// fleet keeps sixteen replicas of a mixed service running. Half of them are of earlier releases, and half of
// each kind share subscriptions with a filter.
type fleet struct {
	events    [2]*os.File // of the replicas without and with the filter
	processes [16]atomic.Pointer[os.Process]
	started   atomic.Int64
	publishes atomic.Bool // new processes publish
}

func (f *fleet) keepRunning(ctx context.Context, i int, program, address string) {
	words := []string{"mixed faults fail", "mixed faults fail filter"}[i/2%2] + []string{"", " tx"}[i/12]
	for ctx.Err() == nil {
		publish := map[bool]string{true: " publish"}[f.publishes.Load()]
		cmd := exec.CommandContext(ctx, program, address, words+publish, fmt.Sprint(f.started.Add(1)*1_000_000), "3600000")
		cmd.Stdout = f.events[i/2%2]
		input := must(cmd.StdinPipe())
		if cmd.Start() == nil {
			f.processes[i].Store(cmd.Process)
			_, _ = input.Write([]byte("\n"))
			_ = cmd.Wait()
		}
		time.Sleep(100 * time.Millisecond) // as a supervisor does, while the server is down
	}
}

// fleetEvent is a line of bench/replica.
type fleetEvent struct {
	name                           string
	job, ended, id, attempt, begun int64
}

func (f *fleet) read(subscription int) (events []fleetEvent) {
	for line := range strings.Lines(string(must(os.ReadFile(f.events[subscription].Name())))) {
		var e fleetEvent
		if n, _ := fmt.Sscan(line, &e.name, &e.job, &e.ended, &e.id, &e.attempt, &e.begun); n >= 4 && strings.HasSuffix(line, "\n") {
			events = append(events, e)
		}
	}
	return events
}

func named(name string, events []fleetEvent) []fleetEvent {
	return slices.DeleteFunc(events, func(e fleetEvent) bool { return e.name != name })
}

func (f *fleet) published() []fleetEvent { return named("published", append(f.read(0), f.read(1)...)) }

// unhandled counts the published jobs that a subscription still owes. The filter rejects every seventh.
func (f *fleet) unhandled() (jobs int) {
	published := f.published()
	for subscription := range f.events {
		handled := map[int64]bool{}
		for _, e := range named("handled", f.read(subscription)) {
			handled[e.job] = true
		}
		for _, e := range published {
			if rejected := subscription == 1 && e.job%7 == 0; handled[e.job] == rejected {
				jobs++
			}
		}
	}
	return jobs
}

// checkAttempts fails if a job has two ids, an attempt ran twice, or one began while another had its lease.
func checkAttempts(t *testing.T, events []fleetEvent) (retries int) {
	events = slices.DeleteFunc(events, func(e fleetEvent) bool { return e.attempt == 0 })
	slices.SortFunc(events, func(a, b fleetEvent) int { return cmp.Or(cmp.Compare(a.job, b.job), cmp.Compare(a.attempt, b.attempt)) })
	for i := 1; i < len(events); i++ {
		before, e := events[i-1], events[i]
		if before.job != e.job {
			continue
		}
		retries++
		if overlaps := before.name != "cancelled" && e.begun < before.ended; overlaps || e.attempt == before.attempt || e.id != before.id {
			t.Errorf("two workers had one job: %+v and %+v", before, e)
		}
	}
	return retries
}

// Rules: LIB-1.4, LIB-2.3, LIB-3.1, PG-1.1, PG-3.3, PG-6.10
func TestFleetOfTwoReleasesOutlastsKillsCutsAndACrash(t *testing.T) {
	short.Skip(t)
	server := pgtest.Start(t, pgtest.Settings{})
	today, last := buildWithBothLibraries(t, "bench/replica", release060)
	_, earlier := buildWithBothLibraries(t, "bench/replica", release050)
	programs := []string{today, last, today, last, today, earlier, today, earlier}
	box := must(tundish.Open(t.Context(), tundish.Options{Database: server.Address("fleet"), NoConfig: true}))
	defer box.Close()
	for _, queue := range []string{"jobs", "jobs1", "jobs2", "jobs3", "jobs4"} {
		must(box.Subscribe(t.Context(), app.Subscribe{Name: "all-" + queue, Subscriber: "reader", Rules: new(inbox.DefaultRules(queue))}))
	}
	read := map[int64]bool{}
	await := func(what string, holds func() bool) {
		t.Helper()
		pull := app.Pull{Due: true, Subscriber: "reader", MaxBytes: 1 << 24, Whole: func(item inbox.Item) { read[item.ID] = true }}
		for end := time.Now().Add(3 * time.Minute); !holds(); time.Sleep(100 * time.Millisecond) { // nothing signals it
			if _, err := box.Pull(t.Context(), pull, io.Discard); time.Now().After(end) {
				t.Fatalf("gave up waiting until %s: %v", what, err)
			}
		}
	}

	network, f := newBadNetwork(t, server), new(fleet)
	for i := range f.events {
		f.events[i] = must(os.OpenFile(filepath.Join(t.TempDir(), "events"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600))
		defer f.events[i].Close()
	}
	ctx, stop := context.WithCancel(t.Context())
	var supervisors sync.WaitGroup
	defer supervisors.Wait()
	defer stop()
	f.publishes.Store(true)
	for i := range f.processes {
		address := fmt.Sprintf("postgres://%s@%s/postgres?sslmode=disable&schema=fleet", pgtest.User, network.Addr())
		supervisors.Go(func() { f.keepRunning(ctx, i, programs[i%len(programs)], address) })
	}
	kill := func(i int) {
		if process := f.processes[i%len(f.processes)].Load(); process != nil {
			_ = process.Kill()
		}
	}
	for round := range size(6, 60) {
		for _, fault := range []func(){network.cut, func() { kill(3 * round); kill(3*round + 1) }} {
			goal := len(f.published()) + 100
			await("more jobs are published", func() bool { return len(f.published()) >= goal })
			fault()
		}
		if round%6 == 2 {
			check(server.Crash())
		}
	}

	f.publishes.Store(false)
	for i := range f.processes {
		kill(i)
	}
	await("each job is handled", func() bool { return f.unhandled() == 0 })
	handled := named("handled", f.read(0))
	await("the reader has each id", func() bool { return !slices.ContainsFunc(handled, func(e fleetEvent) bool { return !read[e.id] }) })
	retries := checkAttempts(t, f.read(0)) + checkAttempts(t, f.read(1))
	if t.Logf("%d jobs, %d repeated attempts, %d processes", len(f.published()), retries, f.started.Load()); retries == 0 {
		t.Error("no job was tried again")
	}
}
