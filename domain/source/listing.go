package source

import (
	"encoding/json"
	"maps"
	"slices"

	"github.com/tundish-go/tundish/domain"
)

// These limits keep a memory with maxKnown ids below inbox.MaxStateBytes. Exceeding one can repeat an event, but never
// skips one.
const (
	maxListings   = 3
	maxFieldBytes = 8 << 10 // for the field names of one listing, as JSON
)

// Listing records what the events looked like when a given version of an entry last listed them. After the entry is
// edited, this distinguishes a known event from a different event with the same id, such as issue 7 in another
// repository (SRC-3.5).
type Listing struct {
	Query  string            `json:"query"`           // a hash of the entry's command, jq and id
	Fields []string          `json:"fields,omitzero"` // the keys that its events have had, sorted
	Events map[string]string `json:"events"`          // event hashes, by id hash; empty if none was recorded
}

// listings are those of a memory, oldest first. There can be several current ones, because machines that share a
// database may have different entries.
type listings []Listing

func (s Source) query() string { return hash(domain.JSON([]any{s.Command, s.JQ, s.ID})) }

// listingsIn returns a memory's listings. If the memory has none, its ids count as listed by the present entry.
func (s Source) listingsIn(m Memory) listings {
	if len(m.Listings) > 0 {
		return m.Listings
	}
	events := make(map[string]string, len(m.Known))
	for id := range m.Known {
		events[id] = ""
	}
	return listings{{Query: s.query(), Events: events}}
}

// recognize reports whether an event is known. Under one query, its id decides. Under another, it must also be unchanged.
func (all listings) recognize(query string, event Event) bool {
	id := hash(event.ID)
	return slices.ContainsFunc(all, func(l Listing) bool {
		recorded, hasID := l.Events[id]
		return hasID && (l.Query == query || l.isUnchanged(event, recorded))
	})
}

// isUnchanged reports whether an event has a recorded hash, apart from fields that the listing has never had.
func (l Listing) isUnchanged(event Event, recorded string) bool {
	if hash(event.Text) == recorded {
		return true
	}
	fields := fieldsOf(event)
	maps.DeleteFunc(fields, func(name string, _ json.RawMessage) bool { return !slices.Contains(l.Fields, name) })
	return len(fields) > 0 && hash(domain.JSON(fields)) == recorded
}

// fieldsOf returns nil for an event that is not a JSON object.
func fieldsOf(event Event) (fields map[string]json.RawMessage) {
	_ = json.Unmarshal([]byte(event.Text), &fields)
	return fields
}

// after returns the listings after a run of a query. seen has the events that the run has sent or recognized, and known
// has the ids that the memory keeps.
func (all listings) after(query string, seen []Event, known map[string]int64) (next listings) {
	if !slices.ContainsFunc(all, func(l Listing) bool { return l.Query == query }) {
		all = append(slices.Clone(all), Listing{Query: query})
	}
	for _, l := range all {
		l = l.keeping(known)
		if l.Query == query {
			l = l.recording(seen)
		}
		if len(l.Events) > 0 {
			next = append(next, l)
		}
	}
	return next[max(0, len(next)-maxListings):]
}

// keeping returns a copy of the listing without the ids that the memory has forgotten.
func (l Listing) keeping(known map[string]int64) Listing {
	events := make(map[string]string, len(l.Events))
	for id, recorded := range l.Events {
		if _, isKnown := known[id]; isKnown {
			events[id] = recorded
		}
	}
	l.Events = events
	return l
}

// recording returns the listing with some more events. It writes to l.Events.
func (l Listing) recording(events []Event) Listing {
	names := map[string]bool{}
	for _, name := range l.Fields {
		names[name] = true
	}
	for _, event := range events {
		l.Events[hash(event.ID)] = hash(event.Text)
		for name := range fieldsOf(event) {
			names[name] = true
		}
	}

	if fields := slices.Sorted(maps.Keys(names)); len(domain.JSON(fields)) <= maxFieldBytes {
		l.Fields = fields
	}
	return l
}
