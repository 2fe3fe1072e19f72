// Package gitlabtest is a stand-in for GitLab's REST API, with one project. It follows GitLab's documentation and
// source, and no real server has been compared with it. A [Server] is an http.Handler, and an http.RoundTripper
// for tests on a fake clock.
package gitlabtest

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"time"
)

// These are the only token that the server accepts, and the path of its project.
const (
	Token   = "invented-token-for-gitlab"
	Project = "shop/web/app"
)

const (
	projectID = 42
	pages     = "https://gitlab.example/" + Project
)

type object = map[string]any

// Server holds the project. While requests may come, a test changes it only within [Server.Change].
type Server struct {
	Roles     map[string]int // access levels by login; the token is that of "me"
	PerMinute int            // the rate limit, against which a 304 counts too; 0 for none
	Requests  []time.Time    // when each request came
	Refused   int            // how many were over the limit

	mu        sync.Mutex
	lastID    int
	logins    []string
	branches  map[string]string
	commits   []string // the oldest first
	parents   map[string][]string
	pipelines []*Pipeline
	requests  []*MergeRequest
}

// New returns a server whose project has the branch main.
func New() *Server {
	s := &Server{Roles: map[string]int{"me": 30}, lastID: 1000, branches: map[string]string{}, parents: map[string][]string{}}
	s.Push("main")
	return s
}

// Change calls change while no request is served.
func (s *Server) Change(change func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change()
}

// RoundTrip implements http.RoundTripper.
func (s *Server) RoundTrip(req *http.Request) (*http.Response, error) {
	recorder := httptest.NewRecorder()
	s.ServeHTTP(recorder, req)
	return recorder.Result(), nil
}

// ServeHTTP implements http.Handler.
func (s *Server) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if !s.admit(w.Header()) {
		http.Error(w, "Retry later", http.StatusTooManyRequests)
		return
	}
	if req.Header.Get("Authorization") != "Bearer "+Token && req.Header.Get("Private-Token") != Token {
		http.Error(w, `{"message":"401 Unauthorized"}`, http.StatusUnauthorized)
		return
	}

	switch found := s.find(req).(type) {
	case nil:
		http.Error(w, `{"message":"404 Not found"}`, http.StatusNotFound)
	case string:
		_, _ = fmt.Fprint(w, found)
	case []object:
		writeJSON(w, req, pageOf(found, req, w.Header()))
	default:
		writeJSON(w, req, found)
	}
}

// admit counts a request, and reports whether the limit of the clock's minute allows it.
func (s *Server) admit(header http.Header) bool {
	now := time.Now()
	s.Requests = append(s.Requests, now)
	if s.PerMinute == 0 {
		return true
	}
	start, used := now.Truncate(time.Minute), 0
	for used < len(s.Requests) && !s.Requests[len(s.Requests)-1-used].Before(start) {
		used++
	}
	header.Set("RateLimit-Limit", strconv.Itoa(s.PerMinute))
	header.Set("RateLimit-Remaining", strconv.Itoa(max(0, s.PerMinute-used)))
	header.Set("RateLimit-Reset", fmt.Sprint(start.Unix()+60))
	if used > s.PerMinute {
		s.Refused++
		header.Set("Retry-After", fmt.Sprint(start.Unix()+60-now.Unix()))
	}
	return used <= s.PerMinute
}

func pageOf(all []object, req *http.Request, header http.Header) []object {
	query := req.URL.Query()
	size, err := strconv.Atoi(query.Get("per_page"))
	if err != nil {
		size = 20
	}
	page, _ := strconv.Atoi(query.Get("page"))
	size, page = min(size, 100), max(page, 1)
	if len(all) > page*size {
		query.Set("page", strconv.Itoa(page+1))
		header.Set("X-Next-Page", query.Get("page"))
		header.Set("Link", fmt.Sprintf(`<http://%s%s?%s>; rel="next"`, req.Host, req.URL.EscapedPath(), query.Encode()))
	}
	return append([]object{}, all[min(len(all), (page-1)*size):min(len(all), page*size)]...)
}

func writeJSON(w http.ResponseWriter, req *http.Request, value any) {
	body, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	etag := fmt.Sprintf(`W/"%.16x"`, sha256.Sum256(body))
	w.Header().Set("ETag", etag)
	w.Header().Set("Content-Type", "application/json")
	if req.Header.Get("If-None-Match") == etag && !strings.HasSuffix(req.URL.Path, "/jobs") { // that list is never answered so
		w.WriteHeader(http.StatusNotModified)
		return
	}
	_, _ = w.Write(body)
}
