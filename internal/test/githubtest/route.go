package githubtest

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// request is a call of the API. Its methods run under the server's lock.
type request struct {
	*http.Request
	s      *Server
	origin string // scheme and host
	api    string // the address that path follows
	path   string
	query  url.Values
	// brief leaves out bulky fields that follow from others, to compute an ETag cheaply.
	brief bool
}

func (s *Server) newRequest(r *http.Request) request {
	scheme := cmp.Or(r.URL.Scheme, "http")
	if r.TLS != nil {
		scheme = "https"
	}
	origin := scheme + "://" + cmp.Or(r.Host, r.URL.Host)
	path := strings.TrimPrefix(r.URL.Path, "/api/v3")
	return request{Request: r, s: s, origin: origin, api: origin + strings.TrimSuffix(r.URL.Path, path), path: path}
}

func (q request) unknown() answer {
	q.s.counts.Unknown++
	return notFound()
}

func (q request) route() answer {
	q.query = q.URL.Query()
	var name, rest string
	switch parts := strings.Split(strings.TrimPrefix(q.path, "/"), "/"); {
	case q.path == "/user":
		return ok(q.profile())
	case q.path == "/rate_limit":
		return ok(q.s.gate.overview())
	case parts[0] == "repos" && len(parts) >= 3:
		name, rest = parts[1]+"/"+parts[2], strings.Join(parts[3:], "/")
	case parts[0] == "repositories" && len(parts) >= 2:
		name, rest = parts[1], strings.Join(parts[2:], "/")
	default:
		return q.unknown()
	}

	r := q.s.repos[strings.ToLower(name)]
	if r == nil || r.hidden {
		return notFound()
	}

	// Redirects and links to other pages name a repository by its id.
	q.path = strings.TrimSuffix(fmt.Sprintf("/repositories/%d/%s", r.id, rest), "/")
	if strings.Contains(name, "/") && !strings.EqualFold(name, r.name) {
		return refuse(http.StatusMovedPermanently, "Moved Permanently").with("Location", q.address(q.query))
	}
	return q.routeInRepo(r, rest)
}

func (q request) address(query url.Values) string {
	return q.api + (&url.URL{Path: q.path, RawQuery: query.Encode()}).String()
}

func (q request) routeInRepo(r *Repo, path string) answer {
	switch first, rest, _ := strings.Cut(path, "/"); {
	case path == "":
		return ok(q.fullRepo(r))
	case path == "pulls":
		return q.listPulls(r)
	case first == "branches" && rest != "":
		return q.getBranch(r, rest)
	case strings.HasPrefix(path, "git/matching-refs/heads/"):
		return q.listRefs(r, strings.TrimPrefix(path, "git/matching-refs/heads/"))
	case strings.HasPrefix(path, "git/matching-refs/tags/"):
		return q.listTags(r, strings.TrimPrefix(path, "git/matching-refs/tags/"))
	case strings.HasPrefix(path, "rules/branches/"):
		return q.listRules(r, strings.TrimPrefix(path, "rules/branches/"))
	case first == "collaborators" && strings.HasSuffix(rest, "/permission"):
		return q.getPermission(r, strings.TrimSuffix(rest, "/permission"))
	case path == "commits":
		return q.listCommits(r)
	case first == "commits" && rest != "":
		return q.routeCommit(r, rest)
	case first == "pulls", first == "issues":
		return q.routePull(r, path)
	case first == "actions":
		return q.routeActions(r, rest)
	}

	if form, ids := numbered(path); form == "check-runs/N/annotations" {
		return q.listAnnotations(r, ids[0])
	}
	return q.unknown()
}

// numbered replaces each number in a path with N, and returns the numbers.
func numbered(path string) (form string, numbers []int64) {
	parts := strings.Split(path, "/")
	for i, part := range parts {
		if n, err := strconv.ParseInt(part, 10, 64); err == nil || part == "N" {
			parts[i], numbers = "N", append(numbers, n)
		}
	}
	return strings.Join(parts, "/"), numbers
}

// wants reports whether a parameter is absent, or has one of the values.
func (q request) wants(parameter string, values ...string) bool {
	given := q.query.Get(parameter)
	return given == "" || slices.Contains(values, given)
}

func (q request) number(parameter string, fallback int) int {
	if n, err := strconv.Atoi(q.query.Get(parameter)); err == nil && n > 0 {
		return n
	}
	return fallback
}

// paged answers with one page of a list. With a key, the page is that field of an object,
// beside total_count and the fields of more.
func paged[T any](q request, all []T, render func(T) object, key string, more ...object) answer {
	size, page := min(q.number("per_page", 30), q.s.pageSize), q.number("page", 1)
	last := max(1, (len(all)+size-1)/size)
	var body any = each(all[min((page-1)*size, len(all)):min(page*size, len(all))], render)
	if key != "" {
		body = object{key: body, "total_count": len(all)}.and(more...)
	}

	link := func(relation string, to int) string {
		query := maps.Clone(q.query)
		query.Set("page", strconv.Itoa(to))
		return fmt.Sprintf("<%s>; rel=%q", q.address(query), relation)
	}
	var links []string
	if page > 1 {
		links = append(links, link("prev", page-1), link("first", 1))
	}
	if page < last {
		links = append(links, link("next", page+1), link("last", last))
	}

	if links == nil {
		return ok(body)
	}
	return ok(body).with("Link", strings.Join(links, ", "))
}

func each[T any](all []T, render func(T) object) []object {
	rendered := make([]object, len(all))
	for i, one := range all {
		rendered[i] = render(one)
	}
	return rendered
}

func where[T any](all []T, keep func(T) bool) []T {
	var kept []T
	for _, one := range all {
		if keep(one) {
			kept = append(kept, one)
		}
	}
	return kept
}

// directed reverses an ascending list if the request, or else the fallback, says "desc".
func directed[T any](q request, list []T, fallback string) []T {
	if cmp.Or(q.query.Get("direction"), fallback) == "desc" {
		slices.Reverse(list)
	}
	return list
}
