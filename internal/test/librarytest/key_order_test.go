package librarytest

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/internal/test/short"
)

const (
	bankVariable = "TUNDISH_TEST_BANK" // makes the test a replica, and holds its bankSettings
	bankAccounts = 6
)

type bankSettings struct {
	Config, Address string
	Journal         string // the file to which workers append the number of each job that they run
}

// bankOrder is a request to a replica. It stores so many fillers, which have no key, and then the jobs.
type bankOrder struct {
	Method  string // Publish, PublishTx, Enqueue or Consume
	Fillers int
	Jobs    []int
}

func accountOf(job int) int { return job % bankAccounts }

// serveBank carries out the orders on standard input, and answers each with a line.
func serveBank(settings bankSettings) {
	ctx := context.Background()
	box := must(tundish.Open(ctx, tundish.Options{Config: settings.Config}))
	for orders := json.NewDecoder(os.Stdin); ; {
		var order bankOrder
		if orders.Decode(&order) != nil {
			os.Exit(0)
		}
		var jobs []tundish.Message
		for _, job := range order.Jobs {
			jobs = append(jobs, tundish.Message{Queue: "q", Key: new(strconv.Itoa(accountOf(job))), Payload: []byte(strconv.Itoa(job))})
		}
		fillers := slices.Repeat([]tundish.Message{message("q", "null")}, order.Fillers)

		var err error
		switch order.Method {
		case "Publish":
			_, err = box.Publish(ctx, jobs[0])
		case "PublishTx":
			err = publishInOneTransaction(ctx, box, settings.Address, append(fillers, jobs...))
		case "Enqueue":
			err = errors.Join(enqueueAtOnce(ctx, box, fillers), enqueueAtOnce(ctx, box, jobs))
		case "Consume":
			go func() { panic(consumeInOrder(ctx, box, settings.Journal)) }()
		}
		fmt.Fprintln(os.Stdout, err == nil)
	}
}

func publishInOneTransaction(ctx context.Context, box *tundish.Inbox, address string, messages []tundish.Message) error {
	conn, err := pgx.Connect(ctx, strings.Replace(address, "&schema=", "&search_path=", 1))
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	return pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
		for _, m := range messages {
			if _, err := box.PublishTx(ctx, tx, m); err != nil {
				return err
			}
		}
		return nil
	})
}

func enqueueAtOnce(ctx context.Context, box *tundish.Inbox, messages []tundish.Message) error {
	var calls sync.WaitGroup
	failures := make([]error, len(messages))
	for i, m := range messages {
		calls.Go(func() { failures[i] = box.Enqueue(ctx, m) })
	}
	calls.Wait()
	return errors.Join(failures...)
}

func consumeInOrder(ctx context.Context, box *tundish.Inbox, path string) error {
	journal := must(os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0))
	ordered := workers
	ordered.Workers, ordered.OrderByKey = 64, true
	return box.Consume(ctx, ordered, func(_ context.Context, d tundish.Delivery) (err error) {
		if d.Key != "" {
			_, err = fmt.Fprintln(journal, string(d.Payload))
		}
		return err
	})
}

// bankReplica is a process that runs serveBank.
type bankReplica struct {
	orders  io.Writer
	answers *bufio.Scanner
	process *exec.Cmd
}

// do reports whether the replica has confirmed an order.
func (r *bankReplica) do(order bankOrder) bool {
	return json.NewEncoder(r.orders).Encode(order) == nil && r.answers.Scan() && r.answers.Text() == "true"
}

func (r *bankReplica) kill() { r.process.Process.Kill() }

// bankJob has the moments of a job, which count the bank's events. confirmed is 0 if its call has failed.
type bankJob struct {
	method               string
	submitted, confirmed int
}

// bank gives orders to replicas, and remembers when each job was submitted and confirmed.
type bank struct {
	t        *testing.T
	settings bankSettings

	mu     sync.Mutex // guards the fields below
	moment int
	jobs   map[int]*bankJob
}

func (b *bank) startReplica() *bankReplica {
	testName, _, _ := strings.Cut(b.t.Name(), "/")
	cmd := exec.CommandContext(b.t.Context(), must(os.Executable()), "-test.run=^"+testName+"$")
	cmd.Env, cmd.Stderr = append(os.Environ(), bankVariable+"="+string(must(json.Marshal(b.settings)))), os.Stderr
	r := &bankReplica{orders: must(cmd.StdinPipe()), answers: bufio.NewScanner(must(cmd.StdoutPipe())), process: cmd}
	check(cmd.Start())
	b.t.Cleanup(func() { cmd.Wait() })
	return r
}

// submit makes a replica store the fillers, and then a job for each of the accounts.
func (b *bank) submit(r *bankReplica, method string, fillers int, accounts ...int) {
	order := bankOrder{Method: method, Fillers: fillers}
	b.mu.Lock()
	b.moment++
	for _, account := range accounts {
		job := b.moment*bankAccounts + account
		b.jobs[job], order.Jobs = &bankJob{method: method, submitted: b.moment}, append(order.Jobs, job)
	}
	b.mu.Unlock()

	if !r.do(order) {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.moment++
	for _, job := range order.Jobs {
		b.jobs[job].confirmed = b.moment
	}
}

// trade makes each replica submit single jobs, and calls interrupt while they do.
func (b *bank) trade(replicas []*bankReplica, random *rand.Rand, interrupt func()) {
	const calls = 8
	var all sync.WaitGroup
	halfway := make(chan struct{}, len(replicas))
	for _, r := range replicas {
		own := rand.New(rand.NewPCG(random.Uint64(), 0))
		all.Go(func() {
			for n := range calls {
				if n == calls/2 {
					halfway <- struct{}{}
				}
				b.submit(r, []string{"Publish", "PublishTx", "Enqueue"}[own.IntN(3)], 0, own.IntN(bankAccounts))
			}
		})
	}
	<-halfway
	interrupt()
	all.Wait()
}

// awaitRuns waits until all confirmed jobs have run, and returns the jobs in the order of their first runs.
func (b *bank) awaitRuns() (runs []int) {
	// The workers are other processes, so only polling shows their progress.
	for deadline := time.Now().Add(5 * time.Minute); ; time.Sleep(50 * time.Millisecond) {
		runs = nil
		for line := range strings.Lines(string(must(os.ReadFile(b.settings.Journal)))) {
			if job, err := strconv.Atoi(strings.TrimSpace(line)); err == nil && strings.HasSuffix(line, "\n") && !slices.Contains(runs, job) {
				runs = append(runs, job)
			}
		}
		missing := 0
		for number, job := range b.jobs {
			if job.confirmed != 0 && !slices.Contains(runs, number) {
				missing++
			}
		}
		if missing == 0 {
			return runs
		}
		if time.Now().After(deadline) {
			b.t.Fatalf("%d confirmed jobs have not run", missing)
		}
	}
}

func (b *bank) checkOrder(runs []int) {
	confirmed := map[string]int{}
	for i, number := range runs {
		job := b.jobs[number]
		if job.confirmed != 0 {
			confirmed[job.method]++
		}
		for _, laterRun := range runs[i+1:] {
			other := b.jobs[laterRun]
			wasConfirmedBefore := other.confirmed != 0 && other.confirmed < job.submitted
			if wasConfirmedBefore && accountOf(laterRun) == accountOf(number) {
				b.t.Errorf("account %d: the job %+v has run before %+v", accountOf(number), *job, *other)
			}
		}
	}
	equal(b.t, "methods that have confirmed a job", len(confirmed), 3)
	b.t.Log(len(b.jobs), "jobs; confirmed:", confirmed)
}

// In each round, a replica leaves a backlog that ends with a job for each account. Then it is killed, or the server
// restarts, and all replicas submit more jobs, through another kill or restart. A worker runs in every other round.
// Rules: LIB-18.8, LIB-4.4, KEY-1.1
func TestNoJobOvertakesAConfirmedOneWithItsKey(t *testing.T) {
	if text := os.Getenv(bankVariable); text != "" {
		var settings bankSettings
		check(json.Unmarshal([]byte(text), &settings))
		serveBank(settings)
	}
	short.Skip(t)
	t.Parallel()
	server := pgtest.Start(t, pgtest.Settings{})
	for seed := range uint64(size(1, 20)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			address := server.Address(fmt.Sprint("bank", seed))
			b := &bank{t: t, jobs: map[int]*bankJob{}}
			b.settings = bankSettings{Config: configure(t, address), Address: address, Journal: filepath.Join(t.TempDir(), "journal")}
			check(os.WriteFile(b.settings.Journal, nil, 0o600))
			b.run(server, rand.New(rand.NewPCG(seed, 0)))
			b.checkOrder(b.awaitRuns())
		})
	}
}

func (b *bank) run(server *pgtest.Server, random *rand.Rand) {
	replicas := []*bankReplica{b.startReplica(), b.startReplica(), b.startReplica()}
	b.trade(replicas, random, func() {})

	var worker *bankReplica
	for round := range 4 {
		if round%2 == 1 {
			worker = b.startReplica()
			worker.do(bankOrder{Method: "Consume"})
		} else if worker != nil {
			worker.kill()
		}

		i := random.IntN(len(replicas))
		method := []string{"PublishTx", "Enqueue"}[round/2]
		b.submit(replicas[i], method, 2000+random.IntN(1000), random.Perm(bankAccounts)...)
		if random.IntN(3) == 0 {
			check(server.Crash())
		} else {
			replicas[i].kill()
			replicas[i] = b.startReplica()
		}

		victim := random.IntN(len(replicas))
		if (round+round/2)%2 == 1 {
			b.trade(replicas, random, func() { check(server.Crash()) })
		} else {
			b.trade(replicas, random, replicas[victim].kill)
			replicas[victim] = b.startReplica()
		}
	}
}
