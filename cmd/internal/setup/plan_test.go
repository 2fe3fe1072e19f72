package setup

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/config"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/domain"
)

const on, off = settings.On, settings.Off

// unopenedDatabase has only a configuration. A plan that opens it panics.
type unopenedDatabase struct {
	Database
	home  string
	flags []string
}

func (d unopenedDatabase) GlobalFlags() []string { return d.flags }

func (d unopenedDatabase) ConfigurationFile() (string, error) {
	return filepath.Join(d.home, "config.yml"), nil
}

func (d unopenedDatabase) Configuration() (config.Config, string, error) {
	if len(d.flags) > 0 {
		return config.Config{}, d.flags[1], nil
	}
	return config.Config{}, filepath.Join(d.home, "mail", "tundish.db"), nil
}

// machine is a home folder in which Claude Code and Gemini CLI have settings, and tundish is installed.
type machine struct {
	home string
	deps Deps
	env  map[string]string
}

func newMachine(t *testing.T) machine {
	t.Helper()
	t.Setenv("PATH", "")
	m := machine{home: t.TempDir(), env: map[string]string{}}
	program := filepath.Join(m.home, "tundish")
	for _, err := range []error{
		os.WriteFile(program, nil, 0o700), os.Mkdir(filepath.Join(m.home, ".claude"), 0o700), os.Mkdir(filepath.Join(m.home, ".gemini"), 0o700),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	m.deps = Deps{
		Database:   unopenedDatabase{home: m.home},
		DatabaseAt: func(flags []string) Database { return unopenedDatabase{home: m.home, flags: flags} },
		Executable: func() (string, error) { return program, nil },
		Getenv:     func(name string) string { return m.env[name] },
		Person:     "ann",
	}
	return m
}

// request completes a request with the machine's place. It leaves subscriptions alone.
func (m machine) request(r Request) Request {
	r.Place = settings.Place{Home: m.home, Folder: filepath.Join(m.home, "app"), Project: r.Place.Project, Getenv: m.deps.Getenv}
	r.NoSubscribe = true
	return r
}

// install writes the files of a request.
func (m machine) install(t *testing.T, r Request) {
	t.Helper()
	plan, err := NewPlan(t.Context(), m.deps, m.request(r))
	if err != nil {
		t.Fatal(err)
	}
	for _, change := range plan.Changes() {
		if err := change.Apply(); err != nil {
			t.Fatal(err)
		}
	}
}

// describe returns the files that a plan changes, with a minus for each that it removes, and all new texts
// and notes.
func (m machine) describe(plan *Plan) (files, text string) {
	var paths, texts []string
	for _, change := range plan.Changes() {
		if change.IsEmpty() || change.IsRecord {
			continue
		}
		path := filepath.ToSlash(change.Path[len(m.home)+1:])
		if change.Removes {
			path = "-" + path
		}
		paths, texts = append(paths, path), append(texts, string(change.Text()))
	}
	for _, p := range plan.Hosts {
		texts = append(texts, p.Notes...)
	}
	return strings.Join(paths, " "), strings.Join(texts, "\n")
}

// Rules: SES-1.1, SETUP-1.2
func TestPlanChangesWhatTheRequestAsksFor(t *testing.T) {
	const claude, gemini = ".claude/settings.json", ".gemini/settings.json"
	everything := Request{Host: "claude-code", Wake: on, Allow: on, Watch: on, Instructions: on}
	for name, c := range map[string]struct {
		earlier    *Request
		request    Request
		files      string
		has, lacks string
	}{
		"every installed host": {files: claude + " " + gemini, has: "pull --due --auto --hook gemini", lacks: " wake claude-code"},
		"one host":             {request: Request{Host: "codex"}, files: ".codex/hooks.json", has: "--hook codex"},
		"a role":               {request: Request{Host: "gemini", Role: "fixer"}, files: gemini, has: "--as fixer", lacks: "--auto"},
		"the project":          {request: Request{Host: "gemini", Place: settings.Place{Project: true}}, files: "app/" + gemini},
		"waking":               {request: Request{Wake: on, WakeEvery: "5m"}, files: claude + " " + gemini, has: "wake claude-code --auto --every 5m"},
		"a host that sleeps":   {request: Request{Wake: on}, files: claude + " " + gemini, has: "mail cannot wake its idle sessions"},
		"files that wake": {
			request: Request{Host: "copilot", Wake: on},
			files:   ".copilot/hooks/tundish.json .copilot/extensions/tundish/extension.mjs .copilot/settings.json",
		},
		"GitHub":                 {request: Request{Host: "gemini", Watch: on}, files: gemini, has: "--recipe github"},
		"permissions":            {request: Request{Host: "gemini", Allow: on}, files: gemini + " .gemini/policies/tundish.toml", has: "tundish reply"},
		"no unasked permissions": {request: Request{Host: "claude-code"}, files: claude, has: "add --allow", lacks: `"permissions"`},
		"instructions":           {request: Request{Host: "gemini", Instructions: on}, files: gemini + " .gemini/GEMINI.md", has: "I am ann"},

		"features stay on":   {earlier: &everything, request: Request{Host: "claude-code"}},
		"waking off":         {earlier: &everything, request: Request{Host: "claude-code", Wake: off}, files: claude, has: "--recipe github", lacks: " wake claude-code"},
		"GitHub off":         {earlier: &everything, request: Request{Host: "claude-code", Watch: off}, files: claude, has: " wake claude-code", lacks: "--recipe"},
		"permissions off":    {earlier: &everything, request: Request{Host: "claude-code", Allow: off}, files: claude, lacks: "Bash(tundish"},
		"instructions off":   {earlier: &everything, request: Request{Host: "claude-code", Instructions: off}, files: "-.claude/rules/tundish.md"},
		"removal":            {earlier: &everything, request: Request{Remove: true}, files: "-" + claude + " -.claude/rules/tundish.md"},
		"nothing to remove":  {request: Request{Remove: true}},
		"one hook for roles": {earlier: &Request{Role: "fixer"}, request: Request{Role: "reviewer"}},
		"a replaced role":    {earlier: &Request{Role: "fixer"}, request: Request{Host: "gemini", Replace: true}, files: gemini, lacks: "fixer"},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMachine(t)
			if c.earlier != nil {
				m.install(t, *c.earlier)
			}
			var plan *Plan
			for range 2 { // the second plan would differ if the first had changed a file
				var err error
				if plan, err = NewPlan(t.Context(), m.deps, m.request(c.request)); err != nil {
					t.Fatal(err)
				}
			}
			files, text := m.describe(plan)
			if files != c.files {
				t.Errorf("it changes %q, want %q", files, c.files)
			}
			if !strings.Contains(text, c.has) || c.lacks != "" && strings.Contains(text, c.lacks) {
				t.Errorf("want %q and not %q in:\n%s", c.has, c.lacks, text)
			}
		})
	}
}

// Rules: SES-1.5
func TestPlanRefusesWhatCannotBeDone(t *testing.T) {
	for want, c := range map[string]struct {
		earlier, request Request
		flags            []string
	}{
		`there is no host "vim"`:      {request: Request{Host: "vim"}},
		"cannot wake an idle session": {request: Request{Host: "gemini", Wake: on}},
		"files in the user's folder":  {request: Request{Host: "opencode", Wake: on, Place: settings.Place{Project: true}}},
		"--name has no meaning":       {request: Request{Recipe: "github-ci", SubscriptionName: "mine"}},
		"is for the role fixer":       {earlier: Request{Role: "fixer"}},
		"is for fixer, not for ann":   {earlier: Request{Role: "fixer"}, request: Request{Role: "ann", Remove: true}},
		"use the same database":       {flags: []string{"--db", "/other.db"}},
		"in another inbox":            {earlier: Request{Allow: on}, request: Request{Replace: true}, flags: []string{"--db", "/other.db"}},
	} {
		t.Run(want, func(t *testing.T) {
			m := newMachine(t)
			m.install(t, c.earlier)
			m.deps.Database = m.deps.DatabaseAt(c.flags)
			_, err := NewPlan(t.Context(), m.deps, m.request(c.request))
			if domain.CodeOf(err) != domain.Invalid || !strings.Contains(err.Error(), want) {
				t.Errorf("the error is %v", err)
			}
		})
	}
}

// Rules: SETUP-8.1
func TestAnExistingSubscriptionIsPreferredToANewOne(t *testing.T) {
	bindings := make([]app.BindingStatus, 1)
	bindings[0].Subscriber, bindings[0].Subscription, bindings[0].Queue = "fixer", "broken", "ci"
	for _, c := range []struct {
		request Request
		want    []string // name, queue, and whether it is new
		err     string
	}{
		{request: Request{Role: "fixer"}, want: []string{"broken", "ci"}},
		{request: Request{Role: "fixer", Queue: "ci"}, want: []string{"broken", "ci"}},
		{request: Request{Role: "fixer", Queue: "deploys"}, want: []string{"deploys", "deploys", "new"}},
		{request: Request{Role: "ann", Queue: "ci", SubscriptionName: "broken"}, want: []string{"broken", "ci", "new"}},
		{request: Request{Role: "ann"}, want: []string{"", ""}},
		{request: Request{Role: "ann", Queue: "deploys", SubscriptionName: "broken"}, err: "reads the queue ci, not deploys"},
		{request: Request{Role: "ann", Recipe: "soup"}, err: `there is no recipe "soup"`},
	} {
		sub, err := chooseSubscription(c.request, c.request.Role, bindings)
		got := []string{sub.Name, sub.Queue}
		if sub.New {
			got = append(got, "new")
		}
		if err != nil && (c.err == "" || !strings.Contains(err.Error(), c.err)) || err == nil && !slices.Equal(got, c.want) {
			t.Errorf("%+v: %q, %v", c.request, got, err)
		}
	}
}
