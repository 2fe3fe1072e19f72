package sources

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/source"
	"github.com/tundish-go/tundish/ports"
)

var errTooManyEvents = fmt.Errorf("it lists more than %d events; select fewer in its command or in jq", source.MaxEvents)

// list runs the command, and returns its events. now is the time that expressions see (SRC-2.1, SRC-5.1).
func (r *Runner) list(ctx context.Context, now int64) ([]source.Event, error) {
	if r.Source.IsTimer() {
		return nil, nil
	}

	selection, err := compile(r.expressions, r.Source)
	if err != nil {
		return nil, err
	}
	output, err := r.Output(ctx)
	if err != nil {
		return nil, err
	}

	if domain.CheckEncoding("the output", output) != nil {
		return nil, errors.New("the output is not UTF-8; make the command print UTF-8")
	}
	output = bytes.ToValidUTF8(domain.TrimBOM(output), []byte("\uFFFD"))

	if selection == nil {
		return eventsOfLines(string(output))
	}
	return selection.eventsOf(ctx, output, now)
}

func eventsOfLines(output string) (events []source.Event, err error) {
	for line := range strings.Lines(output) {
		if line = strings.TrimRight(line, "\r\n"); strings.TrimSpace(line) != "" {
			events = append(events, source.Event{ID: line, Text: line})
		}
		if len(events) > source.MaxEvents {
			return nil, errTooManyEvents
		}
	}
	return events, nil
}

// selection holds the expressions of a source. Both give JSON with sorted keys, even for a string.
type selection struct {
	events ports.Query
	id     ports.Query // gives null for an id that contains null; nil if the whole event is the id
}

// compile returns the selection of a source, or nil if it has no expressions.
func compile(expressions ports.Expressions, s source.Source) (compiled *selection, err error) {
	pipe := func(key, text, next string) (ports.Query, error) {
		query, err := expressions.Query("(" + text + "\n) | " + next) // the text may end with a comment
		if err != nil {
			return nil, fmt.Errorf("%s: %w", key, err)
		}
		return query, nil
	}
	if s.JQ == "" {
		return nil, nil
	}
	compiled = &selection{}
	if compiled.events, err = pipe("jq", s.JQ, "tojson"); err == nil && s.ID != "" {
		compiled.id, err = pipe("id", s.ID, "if any(..; . == null) then null else tojson end")
	}
	return compiled, err
}

// eventsOf returns the events of an output that consists of JSON values.
func (s *selection) eventsOf(ctx context.Context, output []byte, now int64) (events []source.Event, err error) {
	values := json.NewDecoder(bytes.NewReader(output))
	values.UseNumber()
	for {
		var value any // encoding it again replaces half a surrogate pair, which jq would refuse
		if err := values.Decode(&value); errors.Is(err, io.EOF) {
			return events, nil
		} else if err != nil {
			return nil, fmt.Errorf("the output is not JSON: %w", err)
		}

		results, err := collect(ctx, s.events, domain.JSON(value), now, source.MaxEvents-len(events))
		switch {
		case errors.Is(err, errTooManyEvents):
			return nil, err
		case err != nil:
			return nil, fmt.Errorf("jq: %w", err)
		}

		for _, result := range results {
			event, err := s.eventOf(ctx, result, now)
			if err != nil {
				return nil, err
			}
			if strings.TrimSpace(event.Text) != "" {
				events = append(events, event)
			}
		}
	}
}

// eventOf returns the event for one result of jq. A string is shown without its quotes.
func (s *selection) eventOf(ctx context.Context, result string, now int64) (source.Event, error) {
	event := source.Event{ID: result, Text: result}
	if strings.HasPrefix(result, `"`) {
		_ = json.Unmarshal([]byte(result), &event.Text) // jq has written it
	}
	if s.id == nil {
		return event, nil
	}

	ids, err := collect(ctx, s.id, result, now, 1)
	switch {
	case errors.Is(err, errTooManyEvents), err == nil && len(ids) == 0:
		return event, errors.New("id must give exactly one value for each event; put several into a list, such as [.a, .b]")
	case err != nil:
		return event, fmt.Errorf("id: %w", err)
	case ids[0] == "null":
		return event, errors.New("id gives null, or a value that contains null; it sees only the fields that jq has kept")
	}
	event.ID = ids[0]
	return event, nil
}

// collect returns the results of a query. It fails with errTooManyEvents if there are more than limit.
func collect(ctx context.Context, query ports.Query, input string, now int64, limit int) (results []string, err error) {
	err = query.Run(ctx, []byte(input), now, func(result string) error {
		if results = append(results, result); len(results) > limit {
			return errTooManyEvents
		}
		return nil
	})
	return results, err
}
