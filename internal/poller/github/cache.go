package github

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain"
)

const (
	pageSize  = 100
	maxPages  = 50
	maxTokens = 8 // whose ETags a page keeps
	// maxMemory bounds the pages of one branch, which are stored with its state.
	maxMemory = 700 << 10
)

// page is a cached answer, which is used after a 304.
type page struct {
	// ETags differ between tokens. The key of each is its token's seal on the path and the facts.
	// So a writer of the database cannot make us ask about another repository (WATCH-3).
	ETags map[string]string `json:"etags,omitempty"`
	More  bool              `json:"more,omitempty"`  // it links to a next page
	Noisy bool              `json:"noisy,omitempty"` // its answer has changed without its facts
	Asked int64             `json:"asked,omitempty"` // Unix seconds; a 304 counts only if the page may be reused unasked
	Facts json.RawMessage   `json:"facts"`
}

// cache has the pages of the last look, and collects those of this one.
type cache struct {
	*Client
	previous, current map[string]page
	maxAge            time.Duration // for which a page is reused without asking
	notBefore         int64         // nor is one that was asked for before this time
}

func (c cache) withMaxAge(maxAge time.Duration) cache {
	c.maxAge = maxAge
	return c
}

// cachedPage returns a page of the last look, or zero values unless our token has sealed it.
func cachedPage[F any](c cache, path string) (p page, facts F) {
	p = c.previous[path]
	if _, sealed := p.ETags[c.token.sign(path, p.Facts)]; !sealed || json.Unmarshal(p.Facts, &facts) != nil {
		return page{}, *new(F)
	}
	return p, facts
}

// newPage returns the page of a new answer. Other tokens keep their ETags if the facts are the same.
func (c cache) newPage(path string, header http.Header, facts []byte) page {
	old, seal := c.previous[path], c.token.sign(path, facts)
	_, known := old.ETags[seal]
	p := page{ETags: map[string]string{}, Noisy: old.Noisy || known, Asked: c.Now().Unix(), Facts: facts}
	if bytes.Equal(old.Facts, facts) && len(old.ETags) <= maxTokens {
		maps.Copy(p.ETags, old.ETags)
	}
	p.ETags[seal] = c.token.redact(header.Get("ETag"))
	return p
}

// get asks for a path. extract takes the facts from an answer, and reports whether that has
// the fields that it must have. Facts without a JSON form are lost at the next 304.
func get[A, F any](ctx context.Context, c cache, path string, extract func(A) (F, bool)) (facts F, err error) {
	var none F
	if err := c.ready(ctx); err != nil {
		return none, err
	}
	p, facts := cachedPage[F](c, path)
	if p.Asked >= c.notBefore && c.isRecent(p.Asked, c.maxAge) {
		c.current[path] = p
		return facts, nil
	}
	header, body, err := c.fetch(ctx, path, p.ETags[c.token.sign(path, p.Facts)])
	if err != nil {
		return none, err
	}
	if body != nil {
		var response A
		valid := json.Unmarshal(body, &response) == nil && string(bytes.TrimSpace(body)) != "null"
		if valid {
			facts, valid = extract(response)
		}
		if !valid {
			return none, c.badResponseError(path, "is not the JSON that GitHub sends")
		}
		p = c.newPage(path, header, []byte(domain.JSON(facts)))
	}
	p.More = p.More || strings.Contains(header.Get("Link"), `rel="next"`)
	if c.maxAge > 0 {
		p.Asked = c.Now().Unix()
	}
	c.current[path] = p
	return facts, nil
}

// list is get for all pages of a list. entries returns nil for an answer without the list.
func list[A, E, F any](ctx context.Context, c cache, path string, entries func(A) []*E, extract func(*E) (F, bool)) (all []F, err error) {
	first := firstPage(path)
	for n, at := 1, first; n <= maxPages; n, at = n+1, first+"&page="+strconv.Itoa(n+1) {
		facts, err := get(ctx, c, at, func(response A) ([]F, bool) { return extractAll(entries(response), extract) })
		if err != nil {
			return nil, err
		}
		// A full page keeps its ETag when another one begins after it.
		if all = append(all, facts...); !c.current[at].More && len(facts) != pageSize {
			return all, nil
		}
	}
	return nil, c.badResponseError(path, fmt.Sprintf("has more than %d pages", maxPages))
}

func firstPage(path string) string {
	if strings.Contains(path, "?") {
		return path + "&per_page=" + strconv.Itoa(pageSize)
	}
	return path + "?per_page=" + strconv.Itoa(pageSize)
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

// plainList is the entries function of an answer that is only a list.
func plainList[E any](entries []*E) []*E { return entries }
