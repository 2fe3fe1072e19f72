package service

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/private"
)

// Subscribed is the result of Subscribe.
type Subscribed struct {
	app.Subscribed
	Notes []string
}

// Subscribe creates, changes or joins a subscription. The result has notes for the user about other
// subscribers that the change affects, items that will not be delivered, and likely mistakes
// (CMD-3, CMD-5, MCP-3).
func (s *Service) Subscribe(ctx context.Context, request app.Subscribe) (Subscribed, error) {
	aboutRules := s.ruleNotes(ctx, request, false)
	note := func(format string, args ...any) { aboutRules = append(aboutRules, fmt.Sprintf(format, args...)) }
	done, err := s.Inbox.Subscribe(private.WithNotePrinter(ctx, note), request)
	if err != nil {
		return Subscribed{}, err
	}
	return Subscribed{done, append(s.subscribeNotes(request, done), aboutRules...)}, nil
}

func (s *Service) subscribeNotes(request app.Subscribe, done app.Subscribed) (lines []string) {
	program, show, keys := s.options.Program, s.options.Program+" show ID", "--key, or from the payload with --key-jq"
	if s.options.Mode == Server {
		program, show, keys = inbox.Program, "the tool show", "key"
	}
	command := func(verb, name string, flags ...string) string {
		return program + strings.TrimPrefix(shell.Call(nil, append([]string{verb, name, "--as", request.Subscriber}, flags...)...), inbox.Program)
	}
	add := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	if len(done.SharedWith) > 0 {
		add("the rules of %s now changed for %s too", request.Name, strings.Join(done.SharedWith, ", "))
	}
	if done.Failed {
		add("the old filter of %s failed on items, and they stay skipped; to get all kept items again, with those: %s",
			request.Name, command("seek", request.Name, "--to", "all"))
	}
	if len(done.Lost) > 0 {
		add("leased items that nobody gets again under share all: %s; read them with %s", idList(done.Lost), show)
	}
	if twice := done.Twice; twice.Name != "" {
		add("%s gets the items of %s twice, also from %s; to get only these: %s; to get all, each once: %s",
			request.Subscriber, twice.Name, twice.Also, command("unsubscribe", twice.Also), command("unsubscribe", twice.Name))
	}
	if rules := request.Rules; rules != nil {
		if err := cmp.Or(domain.CheckUTF8("the filter", []byte(rules.Filter)), domain.CheckUTF8("the template", []byte(rules.Template))); err != nil {
			add("a character was lost, because %v", err)
		}
	}
	if done.FilterAssigns {
		add("%s: a single = is an assignment, which always matches; use == to compare", s.flagName("filter"))
	}
	for _, stray := range []struct{ flag, name string }{{"filter", done.FilterStray}, {"template", done.TemplateStray}} {
		if stray.name != "" {
			add("%s reads the field %q, which items do not have; what was published is in .payload", s.flagName(stray.flag), domain.Shorten(stray.name))
		}
	}
	if done.Keyless {
		add("latest-per-key delivers all items without a key; let the publisher of %s set it with %s", domain.Shorten(done.Rules.Queue), keys)
	}
	return lines
}

// idList formats up to 20 ids, followed by the number of the rest.
func idList(ids []int64) string {
	const most = 20
	var b strings.Builder
	for i, id := range ids {
		if i == most {
			fmt.Fprintf(&b, " and %d more", len(ids)-most)
			break
		}
		if i > 0 {
			b.WriteString(", ")
		}
		fmt.Fprint(&b, id)
	}
	return b.String()
}
