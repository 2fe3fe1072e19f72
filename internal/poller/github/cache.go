package github

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain"
)

const (
	pageSize = 100
	maxPages = 50
	// maxMemory bounds the pages of one branch, which are stored with its state.
	maxMemory = 700 << 10
)

// page is what is kept of an answer, to stand in for it after a 304.
type page struct {
	ETag  string          `json:"etag,omitempty"`
	More  bool            `json:"more,omitempty"`  // it links to a next page
	Asked int64           `json:"asked,omitempty"` // Unix seconds; only if it may be reused unasked
	Facts json.RawMessage `json:"facts"`
}

// cache has the pages of the last look, and collects those of this one.
type cache struct {
	*Client
	old, used map[string]page
	maxAge    time.Duration // for which a page is reused without asking
}

func (c cache) reusing(maxAge time.Duration) cache {
	c.maxAge = maxAge
	return c
}

// get asks for a path. extract takes the facts from an answer, and reports whether that has
// the fields that it must have. Facts without a JSON form are lost at the next 304.
func get[A, F any](ctx context.Context, c cache, path string, extract func(A) (F, bool)) (facts F, err error) {
	p, known := c.old[path]
	if !known || json.Unmarshal(p.Facts, &facts) != nil {
		p = page{}
	}
	if p.Asked != 0 && c.within(p.Asked, c.maxAge) {
		c.used[path] = p
		return facts, nil
	}
	var none F
	resp, body, err := c.read(ctx, path, p.ETag)
	if err != nil {
		return none, err
	}
	if resp.StatusCode == http.StatusOK {
		var answer A
		valid := json.Unmarshal(body, &answer) == nil && string(bytes.TrimSpace(body)) != "null"
		if valid {
			facts, valid = extract(answer)
		}
		if !valid {
			return none, c.unusable(path, "is not the JSON that GitHub sends")
		}
		p = page{ETag: c.token.hide(resp.Header.Get("ETag")), Facts: json.RawMessage(domain.JSON(facts))}
	}
	p.More = p.More || resp.NextPage != 0
	if c.maxAge > 0 {
		p.Asked = c.Now().Unix()
	}
	c.used[path] = p
	return facts, nil
}

// list is get for all pages of a list. entries returns nil for an answer without the list.
func list[A, E, F any](ctx context.Context, c cache, path string, entries func(A) []*E, extract func(*E) (F, bool)) (all []F, err error) {
	first := path + "?per_page=" + strconv.Itoa(pageSize)
	if strings.Contains(path, "?") {
		first = path + "&per_page=" + strconv.Itoa(pageSize)
	}
	for n, at := 1, first; n <= maxPages; n, at = n+1, first+"&page="+strconv.Itoa(n+1) {
		facts, err := get(ctx, c, at, func(answer A) ([]F, bool) { return extractAll(entries(answer), extract) })
		if err != nil {
			return nil, err
		}
		// A full page keeps its ETag when another one begins after it.
		if all = append(all, facts...); !c.used[at].More && len(facts) != pageSize {
			return all, nil
		}
	}
	return nil, c.unusable(path, fmt.Sprintf("has more than %d pages", maxPages))
}

func extractAll[E, F any](entries []*E, extract func(*E) (F, bool)) (all []F, valid bool) {
	for _, entry := range entries {
		if entry == nil {
			return nil, false
		}
		facts, valid := extract(entry)
		if !valid {
			return nil, false
		}
		all = append(all, facts)
	}
	return all, entries != nil
}

// bare is the entries function of an answer that is only a list.
func bare[E any](entries []*E) []*E { return entries }
