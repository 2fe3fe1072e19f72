package tundish_test

import (
	"context"
	"encoding/json"
	"errors"
	"log"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app/outbox"
)

// A chat's back end lets its user send prompts, see those that wait, and look up, retry or delete one. Put your own
// authentication in front of it. On SIGTERM, it finishes its running sends and requests.
func ExampleInbox_Outbox_chat() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	box, err := tundish.Open(ctx, tundish.Options{UserInbox: true})
	if err != nil {
		log.Panic(err)
	}
	defer box.Close()

	prompts, err := box.Outbox(outbox.Options{})
	if err != nil {
		log.Panic(err)
	}
	server := http.Server{Addr: "127.0.0.1:8080", Handler: backend(prompts), ReadHeaderTimeout: time.Minute}
	go func() {
		if err := server.ListenAndServe(); !errors.Is(err, http.ErrServerClosed) {
			log.Panic(err)
		}
	}()
	if err := prompts.Run(ctx, nil, 0); err != nil { // delivers by the routes of the configuration
		log.Panic(err)
	}

	closing, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	if err := server.Shutdown(closing); err != nil {
		log.Print(err)
	}
}

func backend(prompts *outbox.Service) http.Handler {
	mux := http.NewServeMux()
	handle := func(pattern string, do func(r *http.Request, workspace, session string) (any, error)) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			switch result, err := do(r, r.PathValue("workspace"), r.PathValue("session")); {
			case err == nil:
				json.NewEncoder(w).Encode(result)
			case errors.Is(err, outbox.ErrFateUnknown):
				http.Error(w, "It may have arrived. Send it again?", http.StatusConflict)
			case errors.Is(err, outbox.ErrCapped):
				http.Error(w, err.Error(), http.StatusTooManyRequests)
			case errors.Is(err, outbox.ErrInvalid):
				http.Error(w, err.Error(), http.StatusBadRequest)
			default:
				http.Error(w, "Try again.", http.StatusServiceUnavailable)
			}
		})
	}
	handle("POST /{workspace}/{session}", func(r *http.Request, workspace, session string) (any, error) {
		entry, err := prompts.Accept(r.Context(), workspace, session, "", r.FormValue("id"), r.FormValue("text"), nil)
		if duplicate, ok := errors.AsType[*outbox.Duplicate](err); ok {
			return duplicate.AcceptedID, nil
		}
		if err != nil {
			return nil, err
		}
		return entry.ID, nil
	})
	handle("GET /{workspace}/{session}", func(r *http.Request, workspace, session string) (any, error) {
		entries, err := prompts.List(r.Context(), workspace, session)
		return append([]outbox.Entry{}, entries...), err // so that an empty list is [], and not null
	})
	handle("GET /{workspace}/{session}/sent/{clientID}", func(r *http.Request, workspace, session string) (any, error) {
		return prompts.Lookup(r.Context(), workspace, session, r.PathValue("clientID")) // for a client that reconnects
	})
	handle("POST /{workspace}/{session}/{id}/retry", func(r *http.Request, workspace, session string) (any, error) {
		options := outbox.RetryOptions{Resend: r.FormValue("resend") == "yes"}
		result, err := prompts.RetryWith(r.Context(), workspace, session, r.PathValue("id"), options)
		return result.String(), err // updated, not found, busy, or not in error
	})
	handle("DELETE /{workspace}/{session}/{id}", func(r *http.Request, workspace, session string) (any, error) {
		result, err := prompts.Dismiss(r.Context(), workspace, session, r.PathValue("id"))
		return result.String(), err // removed, not found, or busy
	})
	return mux
}
