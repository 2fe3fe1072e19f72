package outbox_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"time"

	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/app/outbox"
)

// A service accepts prompts over HTTP, delivers them in the same process, shows a user
// interface each state of them, and shuts down in the right order.
func Example_service() {
	agent := startAgent()
	store := memory.New().Open() // or sqlite.Open(ctx, path, sqlite.Options{}), which outlives the process
	states := make(chan string, 100)
	service, err := outbox.New(outbox.Options{
		Store:    store,
		Config:   outbox.Config{Tick: 10 * time.Millisecond, VerifyDelay: 10 * time.Millisecond}, // for a quick example
		OnChange: func(e outbox.Entry) { states <- e.SessionID + " " + e.Status },                // such as a server-sent event
	})
	if err != nil {
		log.Fatal(err) // the Config cannot work
	}
	service.SetVerifier(agent.has)

	working, stop := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- service.Run(working, agent.send, 0) }()
	front := httptest.NewServer(accept(service)) // or an http.Server

	answer, err := http.Post(front.URL+"?session=ses_1&id=chat-17", "text/plain", strings.NewReader("run the tests again"))
	if err != nil {
		log.Fatal(err)
	}
	answer.Body.Close()
	fmt.Println(answer.Status)
	for range 3 {
		fmt.Println(<-states)
	}

	front.Close() // first stop accepting: http.Server.Shutdown
	stop()        // then the sends end
	if err := <-ended; err != nil {
		log.Print(err)
	}
	store.Close() // and the store is the last
	agent.Close()

	// Output:
	// 202 Accepted
	// ses_1 delivering
	// ses_1 verifying
	// ses_1 delivered
}

// accept answers once the prompt is durable. A client that got no answer sends it again
// with the same id.
func accept(service *outbox.Service) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		text, err := io.ReadAll(http.MaxBytesReader(w, r.Body, 1<<20))
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		session, id := r.FormValue("session"), r.FormValue("id")
		entry, err := service.Accept(r.Context(), "web", session, "", id, string(text), nil)
		var known *outbox.Duplicate
		switch {
		case err == nil:
			w.WriteHeader(http.StatusAccepted)
			fmt.Fprintln(w, entry.ID)
		case errors.As(err, &known):
			fmt.Fprintln(w, known.AcceptedID)
		case errors.Is(err, outbox.ErrInvalid):
			http.Error(w, err.Error(), http.StatusBadRequest)
		case errors.Is(err, outbox.ErrCapped):
			http.Error(w, err.Error(), http.StatusTooManyRequests)
		default: // the store failed: nothing is promised
			http.Error(w, "try again", http.StatusServiceUnavailable)
		}
	}
}

// agent is a receiver that takes a prompt and then hangs up without an answer.
type agent struct {
	*httptest.Server
	client http.Client
	got    sync.Map // ids of entries
}

func startAgent() *agent {
	a := &agent{client: http.Client{Timeout: time.Minute}}
	a.Server = httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		a.got.Store(r.Header.Get("Idempotency-Key"), true)
		panic(http.ErrAbortHandler)
	}))
	return a
}

// send is the Deliverer.
func (a *agent) send(ctx context.Context, _, _ string, e outbox.Entry) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, a.URL, strings.NewReader(e.Text))
	if err != nil {
		return outbox.Park(err)
	}
	request.Header.Set("Idempotency-Key", e.ID)
	answer, err := a.client.Do(request)
	if err != nil {
		return err // after a hang-up or a time-out the verifier is asked, and nothing is sent twice
	}
	defer answer.Body.Close()
	switch {
	case answer.StatusCode < 300:
		return nil
	case answer.StatusCode == http.StatusServiceUnavailable:
		return outbox.RetryAfter(errors.New(answer.Status), 30*time.Second)
	case answer.StatusCode >= 500:
		return outbox.Ambiguous(errors.New(answer.Status))
	}
	return outbox.Park(errors.New(answer.Status))
}

// has is the Verifier.
func (a *agent) has(_ context.Context, _, _ string, e outbox.Entry) outbox.Verdict {
	if _, ok := a.got.Load(e.ID); ok {
		return outbox.VerdictDelivered
	}
	return outbox.VerdictAbsent
}
