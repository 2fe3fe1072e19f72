package agent

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/agent/edit"
)

// codex is Codex CLI. Its hooks are in hooks.json, and the hooks that the user trusts in
// config.toml next to it.
//
// It takes the envelope without other keys. At the two ends of a turn it takes only the
// block form, which would block a prompt or replace the result of a tool at other events.
func codex() Host {
	return Host{
		Name: "codex", Title: "Codex CLI", Proven: true, MaxBytes: Budget, Stdin: true, ReportsSubagents: true, Start: "codex",
		Sessions: codexSessions(),
		Events: []Event{
			{Name: "SessionStart", Form: Envelope, Hooked: true},
			{Name: "UserPromptSubmit", Form: Envelope, Hooked: true},
			{Name: "PreToolUse", Form: Envelope},
			{Name: "PostToolUse", Form: Envelope, Hooked: true},
			{Name: "SubagentStart", Form: Envelope, Child: true},
			{Name: "SubagentStop", Form: Block, Child: true, Continues: true},
			{Name: "Stop", Form: Block, Continues: true, Hooked: true},
		},
		WakeEvents: []string{"SessionStart"},
		end:        EndEvent,
		alone:      "--no-daemon",
		moved:      "Codex trusts a hook by its position, and your other hooks have moved: start codex and type /hooks to trust them again",
		access:     codexAccess(),
		memory:     memory{files: codexMemory},

		file:    location{project: ".codex/hooks.json", variable: "CODEX_HOME", folder: ".codex", name: "hooks.json"},
		watch:   watchCodex,
		plugins: plugins{enabled: codexPlugin, watch: watchCodexPlugin, remove: "codex plugin remove"},
		after: func(p Place) []string {
			left := []string{
				"Codex skips a hook that you have not trusted, without a word: start codex and type /hooks to trust it." +
					" Any later edit of the hook ends the trust",
				"for one run without that: codex exec --dangerously-bypass-hook-trust",
			}
			if p.Project {
				left = append(left, fmt.Sprintf("a project's hooks also need [projects.%s] trust_level = \"trusted\" in %s",
					domain.JSON(p.Folder), filepath.Join(codexHome(p), "config.toml")))
			}
			return left
		},
	}.withHooks(jsonHooks{groups: true, typed: true, strict: true, endLimit: codexEndLimit})
}

// codexEndLimit is the most seconds that Codex gives a hook at EndEvent. It warns of a longer limit.
const codexEndLimit = 3

func codexHome(p Place) string { return p.folder("CODEX_HOME", ".codex") }

// codexConfig is the part of config.toml about hooks and the sandbox.
type codexConfig struct {
	Mode    string `toml:"sandbox_mode"`
	Sandbox struct {
		Roots []string `toml:"writable_roots"`
	} `toml:"sandbox_workspace_write"`
	Servers map[string]struct {
		Command string
		Enabled *bool
	} `toml:"mcp_servers"`
	Features struct{ Hooks *bool }
	Hooks    struct {
		State map[string]struct {
			Hash    string `toml:"trusted_hash"`
			Enabled *bool
		}
	}
	Plugins  map[string]struct{ Enabled *bool }
	Projects map[string]struct {
		Trust string `toml:"trust_level"`
	}
}

// brokenConfigError says that config.toml is not TOML.
type brokenConfigError struct {
	path string
	err  error
}

func (e *brokenConfigError) Error() string {
	place := e.path
	if syntax, ok := errors.AsType[*toml.DecodeError](e.err); ok {
		line, _ := syntax.Position()
		place += ":" + strconv.Itoa(line)
	}
	return place + " is not TOML: " + strings.TrimPrefix(e.err.Error(), "toml: ")
}

func readCodexConfig(path string) (config codexConfig, err error) {
	f, err := readFile(path)
	if err != nil {
		return config, err
	}
	text := domain.TrimBOM(f.text)
	if err = toml.Unmarshal(text, &config); err != nil {
		// A value of another type may be right for a newer Codex.
		if syntax := toml.Unmarshal(text, new(map[string]any)); syntax != nil {
			return config, &brokenConfigError{path, syntax}
		}
	}
	return config, err
}

// watchCodex checks whether Codex would run the hooks. It skips hooks that the user does
// not trust in their current form (SETUP-6).
func watchCodex(p Place, path string, found []hook) []Finding {
	file := filepath.Join(codexHome(p), "config.toml")
	config, err := readCodexConfig(file)
	if broken, ok := errors.AsType[*brokenConfigError](err); ok {
		return []Finding{bad("Codex does not start, because "+broken.Error(), "correct it")}
	}
	if err != nil {
		return []Finding{unknown("whether the hooks are trusted: "+file+" cannot be read: "+err.Error(), "correct it")}
	}
	if on := config.Features.Hooks; on != nil && !*on {
		return []Finding{hooksOff(file)}
	}
	wrong := codexDistrusts(path, config, found)
	if len(wrong) == 0 {
		wrong = []Finding{good("Codex trusts the hooks as they are, says " + file)}
	} else if len(wrong) > 1 { // the remedy for the others covers the note
		wrong = slices.DeleteFunc(wrong, func(f Finding) bool { return f.State == Note })
	}
	return append(codexProject(p, config, file), wrong...)
}

func hooksOff(file string) Finding {
	return bad("features.hooks in "+file+" is false, so that no hook runs", "set it to true")
}

// codexProject checks whether Codex trusts the folder, which the hooks of a project need.
func codexProject(p Place, config codexConfig, file string) []Finding {
	if !p.Project {
		return nil
	}
	for _, folder := range spellings(p.Folder) {
		if config.Projects[folder].Trust == "trusted" {
			return []Finding{good("Codex trusts the project, says " + file)}
		}
	}
	return []Finding{bad("Codex does not trust "+p.Folder+", so that no hook of it runs",
		fmt.Sprintf("write [projects.%s] trust_level = \"trusted\" into %s", domain.JSON(p.Folder), file))}
}

// TrustRemedy is the remedy for a hook that Codex skips.
const TrustRemedy = "start codex and type /hooks"

// codexDistrusts returns why Codex skips hooks.
func codexDistrusts(path string, config codexConfig, found []hook) (findings []Finding) {
	const off = "switched off in Codex are the hooks at %s"
	const untrusted = "Codex does not trust the hooks at %s and skips them without a word"
	const edited = "Codex skips the hooks at %s, which were edited since it was told to trust them"
	events := map[string][]string{}
	for _, h := range found {
		trusted, enabled := "", true
		for _, spelled := range spellings(path) {
			state := config.Hooks.State[fmt.Sprintf("%s:%s:%d:%d", spelled, snake(h.event), h.i, h.j)]
			trusted = cmp.Or(state.Hash, trusted)
			enabled = enabled && (state.Enabled == nil || *state.Enabled)
		}
		skipped, loss := !enabled || trusted == "" || trusted != codexHash(h), lossWithout(h.event)
		switch {
		case skipped && loss != "": // mail does not depend on it
			findings = append(findings, Finding{Note, "Codex skips the hook at " + h.event + ", so " + loss, TrustRemedy})
		case !enabled:
			events[off] = append(events[off], h.event)
		case trusted == "":
			events[untrusted] = append(events[untrusted], h.event)
		case trusted != codexHash(h):
			events[edited] = append(events[edited], h.event)
		}
	}
	for _, what := range []string{off, untrusted, edited} {
		if len(events[what]) > 0 {
			findings = append(findings, bad(fmt.Sprintf(what, strings.Join(slices.Compact(events[what]), ", ")), TrustRemedy))
		}
	}
	return findings
}

// lossWithout says what the user loses without a hook that delivers no mail. It returns "" for
// the other events.
func lossWithout(event string) string {
	switch event {
	case codexDialog:
		return "nothing tells you of a permission prompt"
	case EndEvent:
		return "a conversation that you archive in an app stays open until the app quits"
	}
	return ""
}

// spellings returns a path as it is, and without symbolic links.
func spellings(path string) []string {
	if resolved, err := filepath.EvalSymlinks(path); err == nil && resolved != path {
		return []string{path, resolved}
	}
	return []string{path}
}

// snake returns an event as Codex writes it in the keys of its state.
func snake(event string) string {
	return strings.ToLower(regexp.MustCompile(`\B[A-Z]`).ReplaceAllString(event, "_$0"))
}

// codexHash returns the hash by which Codex recognizes a trusted hook: the SHA-256 of the
// event, the matcher and the hook as JSON with sorted names and defaults.
func codexHash(h hook) string {
	handler := map[string]any{
		"type": "command", "command": h.command, "async": edit.Raw(edit.Member(h.handler, "async")) == "true", "timeout": codexTimeout(h),
	}
	if message := edit.Member(h.handler, "statusMessage"); message != nil {
		handler["statusMessage"] = edit.Scalar(message)
	}
	silent := strings.HasSuffix(h.event, "Stop") || h.event == EndEvent // takes no context, so no limit of it
	if n, err := strconv.ParseInt(edit.Raw(edit.Member(h.handler, "additionalContextLimit")), 10, 64); err == nil && !silent {
		handler["additionalContextLimit"] = n
	}
	identity := map[string]any{"event_name": snake(h.event), "hooks": []any{handler}}
	matcher := edit.Member(edit.Items(h.array)[h.i].Value, "matcher")
	if matcher != nil && h.event != "UserPromptSubmit" && h.event != "Stop" {
		identity["matcher"] = edit.Scalar(matcher)
	}
	return fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(domain.JSON(identity))))
}

// codexTimeout returns the seconds that Codex gives a hook, whatever its file says.
func codexTimeout(h hook) int64 {
	seconds, err := strconv.ParseInt(h.timeout, 10, 64)
	switch {
	case h.event == EndEvent:
		return min(max(1, seconds), codexEndLimit)
	case err != nil:
		return 600
	}
	return max(1, seconds)
}
