// Package web serves the page on which a user sees their agents and answers them. Every process and
// every web page on the machine can reach the server, and the text of items is untrusted. So
// access.go decides who may see the page, and html/template escapes all text.
//
// Start reading at Serve and server.handler in serve.go. Each page has a file with a fill method
// that gathers its data, and a template in assets. act.go handles the forms, whose actions are in the
// files act_*.go, and snapshot.go caches what is slow to read.
package web

import (
	"context"
	"embed"
	"html/template"
	"io"
	"net/http"
	"path/filepath"
	"sync"
	"syscall"

	"github.com/tundish-go/tundish/cmd/internal/lib/loopback"
	"github.com/tundish-go/tundish/cmd/internal/netprogram"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/internal/lib/win"
)

//go:embed assets
var assets embed.FS

// server serves the pages of one database.
type server struct {
	netprogram.WebDeps
	guard        *guard
	token        string // the bearer token for /metrics
	pages        *template.Template
	snapshots    cache[snapshot]
	prompts      cache[outboxSnapshot]
	fingerprints cache[string] // of the outbox; the event streams take turns, so they need only one connection
	outcomes     outcomes
	actionMu     sync.Mutex      // serializes actions, so that a form that is sent twice waits for the first result
	stopped      <-chan struct{} // closed when the server stops
}

// Serve serves the page until ctx ends. If this user already serves the same page on that port,
// Serve only reports a new sign-in link, and returns.
func Serve(ctx context.Context, deps netprogram.WebDeps) error {
	key, err := loadOrCreateSecret(filepath.Join(deps.Private, "web.key"))
	if err != nil {
		return err
	}
	token, err := metricsToken(deps.Private)
	if err != nil {
		return err
	}
	s, err := newServer(ctx, deps, key, token)
	if err != nil {
		return err
	}

	listener, err := loopback.Listen(ctx, deps.Listen)
	if win.Errno(err) == syscall.EADDRINUSE {
		return s.joinRunningServer(ctx, err)
	}
	if err != nil {
		return err
	}

	defer func() { s.snapshots.wait(); s.prompts.wait(); s.fingerprints.wait() }()
	if !s.ReadOnly {
		var announcer sync.WaitGroup
		defer announcer.Wait()
		served, stop := context.WithCancel(ctx)
		defer stop()
		announcer.Go(func() { s.announcePerson(served) })
	}

	s.warmCaches(ctx)
	deps.Ready("http://" + listener.Addr().String() + s.guard.newSignInPath())
	return loopback.Serve(ctx, listener, s.handler())
}

func newServer(ctx context.Context, deps netprogram.WebDeps, key []byte, token string) (*server, error) {
	s := &server{WebDeps: deps, guard: newGuard(key, deps.Now), token: token, stopped: ctx.Done()}
	pages, err := template.New("").Funcs(templateFuncs(deps.Now)).Funcs(template.FuncMap{
		"me":          func(name string) bool { return name == deps.Person },
		"runnerPause": s.runnerPause,
		"promptRow":   s.newPromptRow,
		"folder":      func(path string) string { return humanize.Path(path, deps.Home) },
	}).ParseFS(assets, "assets/*.html")
	if err != nil {
		return nil, &domain.Error{Text: "the templates of the page are broken", Err: err}
	}
	s.pages = pages
	s.snapshots.read, s.prompts.read = s.readState, s.readPrompts
	s.fingerprints.read = func(context.Context) (*string, error) {
		fingerprint, err := s.OutboxView().Fingerprint(ctx) // the server's context, so that it stops although the table is locked
		return &fingerprint, err
	}
	return s, nil
}

// handler returns the server's routes. A request must come from this machine, pass the cross-origin
// check, and, except for assets and metrics, be signed in.
func (s *server) handler() http.Handler {
	private := http.NewServeMux()
	for path, show := range map[string]func(*http.Request, *page) error{
		"GET /{$}": s.fillHome, "GET /agent": s.fillAgent, "GET /queue": s.fillQueue, "GET /item": s.fillItem, "GET /outbox": s.fillOutbox,
		"GET /history": s.fillHistory,
	} {
		private.HandleFunc(path, func(w http.ResponseWriter, r *http.Request) { s.servePage(w, r, show) })
	}
	private.HandleFunc("GET /payload", s.servePayload)
	private.HandleFunc("GET /events", s.serveEvents)
	private.HandleFunc("POST /do/{action}", s.serveAction)
	private.HandleFunc("GET /do/{action}", s.serveQuestion)
	private.HandleFunc("POST /address", s.serveSignInPath)

	public := http.NewServeMux()
	public.HandleFunc("GET /style.css", s.serveAsset("text/css; charset=utf-8"))
	for _, script := range []string{"page", "live", "morph", "drafts", "keys", "rows", "field"} {
		public.HandleFunc("GET /"+script+".js", s.serveAsset("text/javascript; charset=utf-8"))
	}
	public.HandleFunc("GET /icon.svg", s.serveAsset("image/svg+xml"))
	public.Handle("GET /metrics", metrics{token: s.token, inbox: s.Inbox, sessions: s.Sessions, outbox: s.Outbox, now: s.Now})
	public.Handle("/", s.authenticated(private))
	return loopback.OnlyThisMachine(withSecurityHeaders(http.NewCrossOriginProtection().Handler(public)))
}

// withSecurityHeaders adds headers to every response that forbid caching, framing and content from
// other origins (SEC-3, SEC-4).
func withSecurityHeaders(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Cache-Control", "no-store")
		h.Set("Content-Security-Policy", "default-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'")
		h.Set("Referrer-Policy", "same-origin")
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("X-Frame-Options", "DENY")
		h.Set("Cross-Origin-Opener-Policy", "same-origin")
		h.Set("Cross-Origin-Resource-Policy", "same-origin")
		next.ServeHTTP(w, r)
	})
}

func (s *server) serveAsset(kind string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		text, err := assets.ReadFile("assets" + r.URL.Path)
		if err != nil {
			http.NotFound(w, r)
			return
		}
		w.Header().Set("Content-Type", kind)
		_, _ = w.Write(text)
	}
}

const versionHeader = "Tundish-Version"

// serveSignInPath responds to joinRunningServer with a new sign-in path and the server's
// description.
func (s *server) serveSignInPath(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set(versionHeader, s.Version)
	_, _ = io.WriteString(w, s.guard.newSignInPath()+"\n"+s.description())
}

// description says whose mail the page shows, from which database, and whether it is read-only.
func (s *server) description() string {
	text := "that of " + s.Person + " for " + s.Database
	if s.ReadOnly {
		text += ", read only"
	}
	return text
}
