// These tests run beside the files of docs/guides/go-service.md; see ../../service_guide_test.go. They are a module of
// their own, so that tundish needs neither OpenTelemetry nor Prometheus. go mod tidy sees only this file, which must
// therefore import each module that the guide does.
package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/domain"
	_ "github.com/tundish-go/tundish/tundishtest" // for the guide's own test
	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/codes"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	"golang.org/x/sync/errgroup"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func await(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !holds(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("still waiting for", what)
		}
	}
}

// background runs functions until the test ends, and expects them to return nil then.
func background(t *testing.T, all ...func(context.Context) error) {
	var g errgroup.Group
	for _, f := range all {
		g.Go(func() error { return f(t.Context()) })
	}
	t.Cleanup(func() {
		if err := g.Wait(); err != nil {
			t.Error(err)
		}
	})
}

// urlOf returns a server's address as pgx takes it.
func urlOf(server *pgtest.Server) string { return strings.TrimSuffix(server.Address(""), "&schema=") }

func recordSpans() *tracetest.SpanRecorder {
	spans := tracetest.NewSpanRecorder()
	otel.SetTracerProvider(sdktrace.NewTracerProvider(sdktrace.WithSpanProcessor(spans)))
	return spans
}

func TestServiceShipsTracesCountsAndOutlastsAnOutage(t *testing.T) {
	server, spans := pgtest.Start(t, pgtest.Settings{}), recordSpans()
	server.Query(t, os.Getenv("ORDERS_TABLE"))
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	background(t, func(ctx context.Context) error {
		return run(ctx, urlOf(server)+"&timezone=UTC&statement_timeout=60000", listener)
	})

	client := &http.Client{Timeout: time.Minute, Transport: &http.Transport{DisableKeepAlives: true}}
	const callersTrace = "0123456789abcdef0123456789abcdef"
	call := func(method, path string) (status int, body string) {
		request := must(http.NewRequest(method, "http://"+listener.Addr().String()+path, nil))
		request.Header.Set("traceparent", "00-"+callersTrace+"-0123456789abcdef-01")
		answer := must(client.Do(request))
		defer answer.Body.Close()
		return answer.StatusCode, string(must(io.ReadAll(answer.Body)))
	}
	answers := func(method, path string, want int) func() bool {
		return func() bool { status, _ := call(method, path); return status == want }
	}
	hasShipped := func(count int) func() bool {
		return func() bool {
			_, metrics := call("GET", "/metrics")
			return strings.Contains(metrics, fmt.Sprintf("job_attempt_seconds_count{outcome=\"ok\",queue=\"orders\"} %d\n", count))
		}
	}

	await(t, "readiness", answers("GET", "/ready", http.StatusOK))
	if status, body := call("POST", "/orders/7"); status != http.StatusAccepted {
		t.Fatal(status, body)
	}
	await(t, "the first attempt", hasShipped(1))
	if got := server.Query(t, "SELECT shipped FROM orders WHERE id = '7'"); got != "true" {
		t.Errorf("shipped is %q", got)
	}

	byName := map[string]sdktrace.ReadOnlySpan{}
	for _, span := range spans.Ended() {
		byName[span.Name()] = span
	}
	request, job := byName["place order"].SpanContext(), byName["process orders"].Parent()
	if !request.IsValid() || job.TraceID() != request.TraceID() || job.SpanID() != request.SpanID() {
		t.Errorf("the job's parent is %v, and not the request %v", job, request)
	}
	if got := job.TraceID().String(); got != callersTrace {
		t.Errorf("the job is in the trace %s, and not in that of the caller", got)
	}

	await(t, "the result to be stored", func() bool {
		box := must(tundish.Open(t.Context(), tundish.Options{Database: urlOf(server), NoConfig: true}))
		defer box.Close()
		return must(box.JobByKey(t.Context(), "orders", "7")).State("shipping") == tundish.JobDone
	})
	check(server.Outage(func() {
		if status, _ := call("GET", "/ready"); status != http.StatusServiceUnavailable {
			t.Errorf("without a server, the probe answers %d", status)
		}
	}))
	await(t, "readiness after the outage", answers("GET", "/ready", http.StatusOK))
	await(t, "an order after the outage", answers("POST", "/orders/8", http.StatusAccepted))
	await(t, "its attempt", hasShipped(2))
}

func TestFailedAttemptsAreTracedAndCounted(t *testing.T) {
	spans, failure := recordSpans(), errors.New("out of stock")
	job := tundish.Delivery{Queue: "failing", Payload: []byte(`"no object, and so no trace"`)}

	if err := measured(traced(func(context.Context, tundish.Delivery) error { return failure }))(t.Context(), job); err != failure {
		t.Errorf("the worker gets %v", err)
	}
	if span := spans.Ended()[0]; span.Status().Code != codes.Error || span.Parent().IsValid() {
		t.Errorf("the span has the status %v and the parent %v", span.Status(), span.Parent())
	}
	func() {
		defer func() { _ = recover() }()
		_ = measured(traced(func(context.Context, tundish.Delivery) error { panic(failure) }))(t.Context(), job)
		t.Error("the panic does not reach the worker")
	}()

	metrics := httptest.NewRecorder()
	promhttp.Handler().ServeHTTP(metrics, httptest.NewRequest("GET", "/metrics", nil))
	for _, outcome := range []string{"error", "panic"} {
		if want := fmt.Sprintf("job_attempt_seconds_count{outcome=%q,queue=\"failing\"} 1\n", outcome); !strings.Contains(metrics.Body.String(), want) {
			t.Errorf("the metrics lack %s", want)
		}
	}
}

func TestEachTestHasAnInboxThatIsDroppedAfterIt(t *testing.T) {
	for range 2 {
		t.Run("test", func(t *testing.T) {
			pool, box := openForTest(t)
			if _, err := box.JobByKey(t.Context(), "orders", "shared"); domain.CodeOf(err) != domain.NotFound {
				t.Errorf("the job of another test: %v", err)
			}
			must(pool.Exec(t.Context(), "DELETE FROM orders WHERE id = 'shared'"))
			check(placeOrder(t.Context(), pool, box, "shared"))
		})
	}

	conn := must(pgx.Connect(t.Context(), os.Getenv("TEST_DATABASE_URL")))
	defer conn.Close(t.Context())
	var left int
	check(conn.QueryRow(t.Context(), "SELECT count(*) FROM pg_namespace WHERE nspname LIKE 'test%'").Scan(&left))
	if left != 0 {
		t.Errorf("%d schemas are left", left)
	}
}

func TestNewConnectionsUseTheNewToken(t *testing.T) {
	server := pgtest.Start(t, pgtest.Settings{})
	server.Query(t, "CREATE ROLE shop LOGIN PASSWORD 'first'")
	server.Query(t, "GRANT CREATE ON DATABASE postgres TO shop")
	check(os.WriteFile(server.Query(t, "SHOW hba_file"), []byte("local all shop scram-sha-256\nlocal all all trust\n"), 0o600))
	check(server.Crash()) // to read that file

	var token atomic.Pointer[string]
	token.Store(new("first"))
	url := urlOf(server) + "&user=shop"
	box, store, err := openWithToken(url, func() string { return *token.Load() })
	check(err)
	defer store.Close()
	must(box.Publish(t.Context(), tundish.Message{Queue: "orders", Payload: []byte("1")}))

	server.Query(t, "ALTER ROLE shop PASSWORD 'second'")
	server.Query(t, "SELECT count(pg_terminate_backend(pid, 60000)) FROM pg_stat_activity WHERE usename = 'shop'")
	await(t, "the refusal of the old token", func() bool {
		_, err := box.Version(t.Context())
		return err != nil && strings.Contains(err.Error(), "does not accept the user with the password")
	})
	token.Store(new("second"))
	await(t, "the new token to work", func() bool { _, err := box.Version(t.Context()); return err == nil })

	pool := must(pgxpool.New(t.Context(), url+"&password=second"))
	defer pool.Close()
	check(pgx.BeginFunc(t.Context(), pool, func(tx pgx.Tx) error {
		return publishPrompt(t.Context(), box, tx, Prompt{Session: "s", Text: "such an inbox can publish in a transaction"})
	}))
	must(box.JobByKey(t.Context(), "prompts", "s"))
}

func TestCommittedPromptsArriveOnceAndInOrderThroughAFullSession(t *testing.T) {
	pool, box := openForTest(t)
	prompts := must(box.Outbox(outbox.Options{Config: outbox.Config{Cap: 2}}))
	session := rand.Text()
	for _, id := range []string{"1", "rolled back", "1", "2", "3", "4"} {
		tx := must(pool.Begin(t.Context()))
		check(publishPrompt(t.Context(), box, tx, Prompt{Session: session, User: "ann", MessageID: id, Text: "text " + id}))
		if id == "rolled back" {
			check(tx.Rollback(t.Context()))
		} else {
			check(tx.Commit(t.Context()))
		}
	}

	background(t, func(ctx context.Context) error { return acceptPrompts(ctx, box, prompts) })
	await(t, "a job to find the session full", func() bool {
		isRetrying := false
		check(box.List(t.Context(), app.List{Queue: "prompts", Limit: -1}, func(item app.ItemView) error {
			isRetrying = isRetrying || must(box.Job(t.Context(), item.ID)).State("accepting") == tundish.JobRetrying
			return nil
		}))
		return isRetrying
	})

	arrived := make(chan string, 10)
	background(t, func(ctx context.Context) error {
		return prompts.Run(ctx, func(_ context.Context, _, _ string, e outbox.Entry) error {
			arrived <- e.ClientMessageID + ": " + e.Text
			return nil
		}, 0)
	})
	await(t, "four prompts", func() bool { return len(arrived) >= 4 })
	got := []string{<-arrived, <-arrived, <-arrived, <-arrived}
	if want := []string{"1: text 1", "2: text 2", "3: text 3", "4: text 4"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
