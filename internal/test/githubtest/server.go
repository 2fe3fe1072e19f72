// Package githubtest is a fake of GitHub's REST API. Tests change its
// state with methods, and clients read it over HTTP. All methods are safe for concurrent use.
//
// `make github` checks it against GitHub's OpenAPI description, and lets gh read it.
package githubtest

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"time"
)

// The user that a new server knows, and that user's token.
const (
	Login = "me"
	Token = "made-up-token-for-tests"
)

// Server serves the API under / and under /api/v3/.
type Server struct {
	now       func() time.Time
	recordDir string

	mu        sync.Mutex
	lastID    int64
	repos     map[string]*Repo  // by each name that they ever had, in lower case, and by id
	etags     map[string]string // by address, since the last change
	downloads map[string]download
	pageSize  int
	intercept func(http.ResponseWriter, *http.Request) bool
	gate      gate
	counts    Counts
}

// Counts says what clients have asked. Intercepted requests are not counted.
type Counts struct {
	Requests    int // to the API, not to the storage of logs
	Charged     int // against the hourly limit
	NotModified int
	Early       int // sent during a wait that the server had announced
	Leaks       int // sent to the storage of logs with a token
	Unknown     int // for a route or with a method that the server lacks
}

// New returns a server without repositories. It reads the time from now, or from time.Now if that is nil.
func New(now func() time.Time) *Server {
	if now == nil {
		now = time.Now
	}
	return &Server{
		now: now, recordDir: os.Getenv(recordVariable), pageSize: 100, gate: gate{token: Token},
		lastID: 1 << 32, // GitHub's ids have outgrown 32 bits
		repos:  map[string]*Repo{}, etags: map[string]string{}, downloads: map[string]download{},
	}
}

// Counts returns the counts since the server was created.
func (s *Server) Counts() Counts {
	defer s.lock()()
	return s.counts
}

// SetPageSize caps per_page, so that short lists have several pages.
func (s *Server) SetPageSize(n int) {
	defer s.change()()
	s.pageSize = n
}

// Intercept passes each request to f first, which reports whether it has answered.
// f may change the server's state. Nil removes it.
func (s *Server) Intercept(f func(http.ResponseWriter, *http.Request) bool) {
	defer s.lock()()
	s.intercept = f
}

func (s *Server) lock() (unlock func()) {
	s.mu.Lock()
	return s.mu.Unlock
}

// change locks the server for a change that clients can see.
func (s *Server) change() (unlock func()) {
	s.mu.Lock()
	clear(s.etags)
	return s.mu.Unlock
}

func (s *Server) newID() int64 {
	s.lastID++
	return s.lastID
}

// ServeHTTP answers a request. It answers a request for a proxy too, and forwards nothing.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if f := s.interceptor(); f != nil && f(w, r) {
		return
	}
	a := s.answer(r)
	maps.Copy(w.Header(), a.header)
	w.WriteHeader(a.status)
	_, _ = io.Copy(w, a.reader()) // the client may have left
}

// RoundTrip answers a request for any host in memory. What an interceptor writes is
// buffered, so an endless answer needs ServeHTTP.
func (s *Server) RoundTrip(r *http.Request) (*http.Response, error) {
	if f := s.interceptor(); f != nil {
		if w := httptest.NewRecorder(); f(w, r) {
			response := w.Result()
			response.Request = r
			return response, nil
		}
	}
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	a := s.answer(r)
	return &http.Response{
		StatusCode: a.status, Status: fmt.Sprint(a.status, " ", http.StatusText(a.status)),
		Header: a.header, Body: io.NopCloser(a.reader()), ContentLength: -1, Request: r,
	}, nil
}

func (s *Server) interceptor() func(http.ResponseWriter, *http.Request) bool {
	defer s.lock()()
	return s.intercept
}

// answer is a response before it is sent.
type answer struct {
	status int
	header http.Header
	body   string
	stream func() io.Reader // replaces body; called without the lock
}

func (a answer) reader() io.Reader {
	if a.stream != nil {
		return a.stream()
	}
	return strings.NewReader(a.body)
}

func (a answer) with(name, value string) answer {
	a.header.Set(name, value)
	return a
}

func plain(status int, body string) answer {
	return answer{status: status, header: http.Header{}, body: body}
}

func reply(status int, value any) answer {
	body, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return plain(status, string(body)).with("Content-Type", "application/json; charset=utf-8")
}

func ok(value any) answer { return reply(http.StatusOK, value) }

func refuse(status int, message string) answer {
	return reply(status, object{"message": message, "documentation_url": "https://docs.github.com/rest"})
}

func notFound() answer { return refuse(http.StatusNotFound, "Not Found") }

func (s *Server) answer(r *http.Request) answer {
	defer s.lock()()
	if r.URL.Path == storagePath {
		return s.download(r)
	}

	s.counts.Requests++
	q := s.newRequest(r)
	a, refused := s.refusal(q)
	if !refused {
		a = s.conditional(q)
		if a.status == http.StatusNotModified {
			s.counts.NotModified++
		} else if q.path != "/rate_limit" {
			s.counts.Charged++
			s.gate.used++
		}
	}

	if a.status != http.StatusUnauthorized && a.status < http.StatusInternalServerError {
		s.gate.describe(a.header)
	}
	s.record(q, a)
	return a.with("Date", s.now().UTC().Format(http.TimeFormat))
}

// conditional answers with 304 if the client has the body already. The ETag covers only
// the token and the body: a full page keeps it when a next page appears.
func (s *Server) conditional(q request) answer {
	if q.Method == http.MethodPost && q.path == "/graphql" {
		return q.graphQL()
	} else if q.Method != http.MethodGet {
		return q.unknown()
	}

	address := q.api + q.path + "?" + q.URL.RawQuery + " " + q.Header.Get("Accept") + " " + s.gate.token
	etag, known := s.etags[address]
	if !known {
		brief := q
		brief.brief = true
		a := brief.route()
		if a.status != http.StatusOK || q.path == "/rate_limit" {
			return a
		}
		etag = fmt.Sprintf(`W/"%x"`, sha256.Sum256([]byte(s.gate.token+a.body)))
		s.etags[address] = etag
	}

	if q.Header.Get("If-None-Match") == etag {
		return plain(http.StatusNotModified, "").with("Etag", etag)
	}
	return q.route().with("Etag", etag)
}
