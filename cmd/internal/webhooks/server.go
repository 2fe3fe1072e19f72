// Package webhooks receives events from GitHub, GitLab, Slack and other programs over HTTP, and
// publishes them (HOOK-IN). Start reading at [Serve] in server.go. signature.go authenticates a
// request, and event.go turns it into a message.
package webhooks

import (
	"context"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/lib/loopback"
	"github.com/tundish-go/tundish/cmd/internal/netprogram"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
)

// Serve receives webhooks until ctx ends. It implements the field Listen of [netprogram.Parts].
func Serve(ctx context.Context, deps netprogram.ListenDeps) error {
	for _, hook := range deps.Webhooks {
		if _, err := signingKey(hook); err != nil {
			return err
		}
	}

	listener, err := loopback.Listen(ctx, deps.Address)
	if err != nil {
		return err
	}
	deps.Ready(listener.Addr().String())

	// A sender that hangs up may never send its event again, so a publish ignores the request's
	// context. Each publish holds a read lock, so that Serve can cancel and wait for all of them
	// before it returns.
	publishCtx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	var publishing sync.RWMutex
	publish := deps.Publish
	deps.Publish = func(_ context.Context, message app.Message) (done service.Published, err error) {
		publishing.RLock()
		defer publishing.RUnlock()
		if err := publishCtx.Err(); err != nil {
			return done, err
		}
		return publish(publishCtx, message)
	}

	err = loopback.Serve(ctx, listener, handler(deps))
	cancel()
	publishing.Lock()
	defer publishing.Unlock()
	return err
}

// A body must be read into memory before its sender can be authenticated. So at most maxLargeReads
// bodies of more than smallBytes are read at once. Small bodies never wait.
const (
	maxLargeReads    = 32
	smallBytes       = 256 << 10
	largeBodyTimeout = 8 * time.Second // GitHub gives up after ten seconds
)

// handler routes each sender's requests to its webhook. It rejects requests that a web page could
// have made: cross-origin ones, and those with an unknown Host (HOOK-IN-3).
func handler(deps netprogram.ListenDeps) http.Handler {
	routes := http.NewServeMux()
	large := make(chan struct{}, maxLargeReads)
	var paths []string
	for _, hook := range deps.Webhooks {
		paths = append(paths, "/"+hook.Sender)
		routes.HandleFunc("POST /"+hook.Sender, func(w http.ResponseWriter, r *http.Request) {
			if r.ContentLength < 0 || r.ContentLength > smallBytes {
				large <- struct{}{}
				defer func() { <-large }()
				_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(largeBodyTimeout))
			}
			response, err := receive(deps, hook, r)
			if err != nil {
				refuse(w, deps, r, err)
				return
			}
			w.Header().Set("Content-Type", "text/plain; charset=utf-8")
			_, _ = io.WriteString(w, response)
		})
	}

	rejectWith := func(status int, reason string) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { refuse(w, deps, r, &refusal{status, reason}) })
	}
	routes.Handle("/", rejectWith(http.StatusNotFound, "there is no webhook here; POST to "+strings.Join(paths, " or ")))

	origins := http.NewCrossOriginProtection()
	origins.SetDenyHandler(rejectWith(http.StatusForbidden, "web pages cannot send webhooks"))
	guarded := origins.Handler(routes)
	foreign := rejectWith(http.StatusMisdirectedRequest, "the Host of the request is not in listen.hosts of the configuration")
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name := strings.ToLower((&url.URL{Host: r.Host}).Hostname())
		if loopback.IsLocalHost(r.Host) || slices.Contains(deps.Hosts, name) {
			guarded.ServeHTTP(w, r)
		} else {
			foreign.ServeHTTP(w, r)
		}
	})
}

// refusal is an error that rejects a request with a particular HTTP status.
type refusal struct {
	status int
	reason string
}

func (r *refusal) Error() string { return r.reason }

// refuse responds with the reason why an event was not stored, and notes it locally too.
func refuse(w http.ResponseWriter, deps netprogram.ListenDeps, r *http.Request, err error) {
	status, reason := http.StatusServiceUnavailable, "the event could not be stored"
	if refused, ok := errors.AsType[*refusal](err); ok {
		status, reason = refused.status, refused.reason
	} else if code := domain.CodeOf(err); code == domain.Payload || code == domain.Invalid {
		status, reason = http.StatusBadRequest, err.Error()
	}
	deps.Note("refused %s %s with %d: %v", r.Method, domain.Shorten(r.URL.Path), status, err)
	http.Error(w, reason, status)
}

// receive authenticates and publishes an event, and returns the body of the response.
func receive(deps netprogram.ListenDeps, hook netprogram.Webhook, r *http.Request) (response string, err error) {
	body, form, err := readEvent(hook, r, deps.Now())
	if err != nil {
		return "", err
	}
	message, challenge, err := messageOf(hook, r.Header, body, form)
	if err != nil || challenge != "" {
		return challenge, err
	}
	done, err := deps.Publish(r.Context(), message)
	if err != nil || hook.Sender == "slack" { // Slack would show a response body to its users
		return "", err
	}
	return fmt.Sprintln(done.ID), nil
}

// readEvent reads the body of a request, and authenticates it. form is true if the body is a
// URL-encoded form from Slack or GitHub, and not JSON.
func readEvent(hook netprogram.Webhook, r *http.Request, now time.Time) (body []byte, form bool, err error) {
	kind, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
	form = (hook.Sender == "slack" || hook.Sender == "github") && kind == "application/x-www-form-urlencoded"
	if kind != "application/json" && !form {
		return nil, false, &refusal{http.StatusUnsupportedMediaType, fmt.Sprintf("the content type is %q; set it to application/json", domain.Shorten(kind))}
	}
	if r.ContentLength <= app.MaxPayloadBytes {
		body, err = io.ReadAll(http.MaxBytesReader(nil, r.Body, app.MaxPayloadBytes))
	}
	if _, long := errors.AsType[*http.MaxBytesError](err); long || r.ContentLength > app.MaxPayloadBytes {
		return nil, false, &refusal{http.StatusRequestEntityTooLarge, fmt.Sprintf("the event is longer than %d bytes", app.MaxPayloadBytes)}
	}
	if err != nil {
		return nil, false, &refusal{http.StatusBadRequest, "the event did not arrive completely"}
	}
	return body, form, authenticate(hook, r.Header, body, now)
}
