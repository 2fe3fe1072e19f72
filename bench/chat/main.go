// Command chat is one replica of a chat service, which bench measures and a test disturbs. It uses only the
// documented API, so it also builds against the last release.
//
// Its arguments are a database, a file to which it appends events, and words: slow for sends that never end,
// later for sends that ask for a retry, and faults for short leases, strict order and impatient clients. Each line
// of its input is a command, which it answers with "ok". It drains and ends at the end of its input.
//
//	run
//	accept FIRST COUNT CALLERS SESSIONS
//	list COUNT
//
// An event is a line with a name, the number of a prompt, and the time in Unix microseconds. The names are
// accepting, accepted, failed, sending, sent and hooked.
package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/domain"
)

type replica struct {
	*outbox.Service
	events *os.File
	words  string
}

func (r *replica) does(word string) bool { return strings.Contains(r.words, word) }

func (r *replica) report(event, prompt string) {
	fmt.Fprintln(r.events, event, prompt, time.Now().UnixMicro())
}

func main() {
	if err := run(context.Background(), os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "chat:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) (err error) {
	if len(args) != 3 {
		return errors.New("give a database, a file for events, and words")
	}

	r := &replica{words: args[2]}
	if r.events, err = os.OpenFile(args[1], os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600); err != nil {
		return err
	}
	defer r.events.Close()

	box, err := tundish.Open(ctx, tundish.Options{Database: args[0], NoConfig: true, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	defer box.Close()

	if r.Service, err = box.Outbox(r.options()); err != nil {
		return err
	}
	r.SetVerifier(r.verify)
	return r.serve(ctx)
}

func (r *replica) options() outbox.Options {
	o := outbox.Options{Drain: -1, OnDelivered: func(_ context.Context, e outbox.Entry) error {
		r.report("hooked", e.ClientMessageID)
		return nil
	}}
	if r.does("slow") {
		o.Config.Workers = 256
	}
	if r.does("faults") {
		const soon = 50 * time.Millisecond
		o.Drain, o.Routes = time.Second, []outbox.Route{{Workspace: "w[02468]", Order: outbox.OrderStrict}}
		o.Config = outbox.Config{
			LeaseTTL: 3 * time.Second, BookkeepingTimeout: 2 * time.Second, Tick: 4 * soon, Cap: 1000, MaxAttempts: 100,
			VerifyDelay: soon, VerifyBackoff: soon, RetryBackoff: soon, MaxBackoff: soon,
		}
	}
	return o
}

func (r *replica) serve(ctx context.Context) (err error) {
	var worker sync.WaitGroup
	defer worker.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()

	for input := bufio.NewScanner(os.Stdin); err == nil && input.Scan(); {
		var command string
		var n [4]int
		_, _ = fmt.Sscan(input.Text(), &command, &n[0], &n[1], &n[2], &n[3]) // most commands have fewer numbers

		switch command {
		case "run":
			worker.Go(func() { _ = r.Run(ctx, r.deliver, 0) })
		case "accept":
			err = r.acceptAll(ctx, n[0], n[1], n[2], n[3])
		case "list":
			for i := 0; i < n[0] && err == nil; i++ {
				_, err = r.List(ctx, "w0", "s0")
			}
		}

		if err == nil {
			_, err = fmt.Fprintln(os.Stdout, "ok")
		}
	}
	return err
}

// acceptAll gives prompt n to session n % sessions. If callers divides sessions, each session gets its prompts in order.
func (r *replica) acceptAll(ctx context.Context, first, count, callers, sessions int) error {
	errs := make([]error, callers)
	var all sync.WaitGroup
	for caller := range callers {
		all.Go(func() {
			for n := first + caller; n < first+count && errs[caller] == nil; n += callers {
				errs[caller] = r.accept(ctx, n, n%sessions)
			}
		})
	}
	all.Wait()
	return errors.Join(errs...)
}

// accept stores a prompt. Among faults, every third client disconnects during its first try, and all try again.
func (r *replica) accept(ctx context.Context, n, session int) error {
	id := fmt.Sprint(n)
	r.report("accepting", id)

	for try := 0; ; try++ {
		impatient, patience := r.does("faults") && n%3 == 0 && try == 0, time.Minute
		if impatient {
			patience = rand.N(20 * time.Millisecond)
		}

		ctx, cancel := context.WithTimeout(ctx, patience)
		_, err := r.Accept(ctx, fmt.Sprint("w", session%50), fmt.Sprint("s", session), "user", id, id+strings.Repeat(" Run the tests again.", 10), nil)
		cancel()

		if _, duplicate := errors.AsType[*outbox.Duplicate](err); err == nil || duplicate {
			r.report("accepted", id)
			return nil
		}
		if harmedByAnother := domain.CodeOf(err) == domain.Deadline && !impatient; harmedByAnother || !r.does("faults") {
			r.report("failed", id)
			return err
		}
		time.Sleep(20 * time.Millisecond) // as a client does
	}
}

// deliver is a receiver that has a prompt as soon as it reports "sending".
func (r *replica) deliver(ctx context.Context, _, _ string, e outbox.Entry) error {
	if r.does("later") {
		return outbox.RetryAfter(errors.New("not now"), 30*time.Minute)
	}
	r.report("sending", e.ClientMessageID)
	defer r.report("sent", e.ClientMessageID)
	if r.does("slow") {
		<-ctx.Done()
		return ctx.Err()
	}
	if r.does("faults") {
		time.Sleep(rand.N(30 * time.Millisecond)) // the agent's turn
		if rand.N(20) == 0 {
			return outbox.Ambiguous(errors.New("the answer was lost"))
		}
	}
	return nil
}

func (r *replica) verify(_ context.Context, _, _ string, e outbox.Entry) outbox.Verdict {
	events, err := os.ReadFile(r.events.Name())
	switch {
	case err != nil:
		return outbox.VerdictInconclusive
	case bytes.Contains(events, []byte("sending "+e.ClientMessageID+" ")):
		return outbox.VerdictDelivered
	}
	return outbox.VerdictAbsent
}
