package inboxcmd

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/domain/waiting"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
)

// Rules: SEE-1.2
func TestAFullScreenStillSaysThatPollsFail(t *testing.T) {
	ready := service.Finding{About: service.AboutBuild, Text: "approved and green", Remedy: "merge it"}
	outage := service.Finding{About: service.AboutPoller, Text: "the server does not answer", Remedy: "wait"}
	view := screen{env: cli.NewEnv(cli.Program{Getenv: func(string) string { return "" }}), size: cli.Size{Columns: 80, Rows: 24}}
	view.NeedsUser = append(slices.Repeat([]service.Finding{ready}, 20), outage)
	if text, dropped := view.size.Fit([]cli.Section{view.needsSection(gists, nil)}, ""); dropped == nil || !strings.Contains(text, outage.Text) {
		t.Errorf("the screen is:\n%s", text)
	}
}

// Rules: SEE-6.5
func TestTheScreenHasALineForTheWordsOfEachTurn(t *testing.T) {
	view := screen{env: cli.NewEnv(cli.Program{Getenv: func(string) string { return "" }}), now: time.Now(), size: cli.Size{Columns: 80, Rows: 24}}
	view.env.Stdout = os.Stdout
	view.Agents = []service.Agent{{Agent: app.Agent{Name: "app"}, Wake: session.Agent{Sessions: []session.Session{{State: session.Idle}}}}}
	view.lastWords = map[string]rules.LastWords{"app": {Text: "Noted.", Earlier: []string{"Keep it?"}, At: view.now}}
	if text := view.fitted(); !strings.Contains(text, "  > Keep it?\n  > Noted.\n") {
		t.Errorf("the screen is:\n%s", text)
	}
	view.Stops, view.size.Rows = []service.Finding{{Text: "a stop"}}, 7
	if text := view.fitted(); !strings.Contains(text, "a stop") || !strings.HasSuffix(text, "idle\n  > Keep it?\n") {
		t.Errorf("the full screen is:\n%s", text)
	}
}

// Rules: SEE-1.12, SEE-6.4, SEE-8.7
func TestAFullScreenGivesUpStopsAndDetailsBeforeWordsAndThoseBeforeCommands(t *testing.T) {
	view := screen{env: cli.NewEnv(cli.Program{Getenv: func(string) string { return "" }}), now: time.Now(), lastWords: map[string]rules.LastWords{}}
	view.env.Stdout = os.Stdout
	for i, state := range []session.State{session.Idle, session.Idle, session.Idle, session.Closed} {
		name := fmt.Sprint("agent", i)
		view.Agents = append(view.Agents, service.Agent{Agent: app.Agent{Name: name}, Wake: session.Agent{Sessions: []session.Session{{State: state}}}})
		view.lastWords[name] = rules.LastWords{Text: "Keep it?", At: view.now}
	}
	view.Stops = []service.Finding{{Text: "a stop"}, {Text: "a stop"}, {Text: "a stop"}}
	view.NeedsUser = []service.Finding{
		{Text: "it is red", Remedy: "type in process 7", Wait: waiting.Wait{Excerpt: "a log line\n"}},
		{Text: "it is green", Wait: waiting.Wait{Advice: "to merge it", Command: "gh pr merge"}},
	}
	for rows, want := range map[int][]int{20: {3, 1, 1, 4}, 19: {2, 1, 1, 4}, 17: {0, 1, 1, 4}, 16: {0, 0, 1, 4}, 14: {0, 0, 1, 3}} {
		view.size = cli.Size{Columns: 80, Rows: rows}
		text := view.fitted()
		got := []int{strings.Count(text, "a stop"), strings.Count(text, "process 7"), strings.Count(text, "gh pr merge"), strings.Count(text, "Keep it?")}
		if !slices.Equal(got, want) {
			t.Errorf("%d rows have %v, want %v:\n%s", rows, got, want, text)
		}
	}
}

// Rules: SEE-1.12
func TestAFullScreenGivesUpLastWordsBeforeAnEntryThatNeedsTheUser(t *testing.T) {
	view := screen{env: cli.NewEnv(cli.Program{Getenv: func(string) string { return "" }}), now: time.Now(), lastWords: map[string]rules.LastWords{}}
	view.env.Stdout = os.Stdout
	for i := range 4 {
		name := fmt.Sprint("agent", i)
		view.Agents = append(view.Agents, service.Agent{Agent: app.Agent{Name: name}, Wake: session.Agent{Sessions: []session.Session{{State: session.Idle}}}})
		view.lastWords[name] = rules.LastWords{Text: "Keep it?", At: view.now}
	}
	green := service.Finding{Text: "it is green", Wait: waiting.Wait{Advice: "to merge it", Command: "gh pr merge"}}
	view.NeedsUser = slices.Repeat([]service.Finding{green}, 8)
	for rows := 10; rows <= 30; rows++ {
		view.size = cli.Size{Columns: 80, Rows: rows}
		text := view.fitted()
		lacksEntry := strings.Count(text, green.Text) < len(view.NeedsUser)
		if lacksEntry && strings.Contains(text, "Keep it?") {
			t.Errorf("%d rows have last words, but lack an entry:\n%s", rows, text)
		}
	}
}
