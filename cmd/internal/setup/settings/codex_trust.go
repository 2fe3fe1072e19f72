package settings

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

	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
	"github.com/tundish-go/tundish/domain"
)

// checkCodexTrust checks whether Codex would run the hooks. Codex skips any hook that the user has
// not trusted in its current form (SETUP-6).
func checkCodexTrust(p Place, path string, found []hook) []Finding {
	file := filepath.Join(codexHome(p), "config.toml")
	config, err := readCodexConfig(file)
	if broken, ok := errors.AsType[*brokenConfigError](err); ok {
		return []Finding{bad("Codex does not start, because "+broken.Error(), "correct it")}
	}
	if err != nil {
		return []Finding{unknown("whether the hooks are trusted: "+file+" cannot be read: "+err.Error(), "correct it")}
	}
	wrong := codexSkippedHooks(path, config, found)
	if len(wrong) == 0 {
		wrong = []Finding{good("Codex trusts the hooks as they are, says " + file)}
	} else if len(wrong) > 1 { // drop the notes, since the other findings have the same remedy
		wrong = slices.DeleteFunc(wrong, func(f Finding) bool { return f.State == Note })
	}
	return append(checkCodexProjectTrust(p, config, file), wrong...)
}

// checkCodexProjectTrust checks whether Codex trusts the folder, which the hooks of a project need.
func checkCodexProjectTrust(p Place, config codexConfig, file string) []Finding {
	if !p.Project {
		return nil
	}
	if config.trusts(p.Folder) {
		return []Finding{good("Codex trusts the project, says " + file)}
	}
	return []Finding{bad("Codex does not trust "+p.Folder+", so that no hook of it runs",
		fmt.Sprintf("write [projects.%s] trust_level = \"trusted\" into %s", domain.JSON(p.Folder), file))}
}

// TrustRemedy is the remedy for a hook that Codex skips.
const TrustRemedy = "start codex and type /hooks"

// codexSkippedHooks returns a finding for each reason why Codex skips some of the hooks in a file.
func codexSkippedHooks(path string, config codexConfig, found []hook) (findings []Finding) {
	const off = "switched off in Codex are the hooks at %s"
	const untrusted = "Codex does not trust the hooks at %s and skips them without a word"
	const edited = "Codex skips the hooks at %s, which were edited since it was told to trust them"

	events := map[string][]string{}
	for _, h := range found {
		trusted, enabled := "", true
		for _, spelled := range withResolvedPath(path) {
			state := config.Hooks.State[fmt.Sprintf("%s:%s:%d:%d", spelled, snakeCase(h.event), h.entryIndex, h.handlerIndex)]
			trusted = cmp.Or(state.Hash, trusted)
			enabled = enabled && (state.Enabled == nil || *state.Enabled)
		}

		skipped, loss := !enabled || trusted == "" || trusted != codexHash(h), lossWithout(host.Codex(), h.event)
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

// snakeCase returns an event's name as Codex spells it in the keys of hooks.state.
func snakeCase(event string) string {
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
	silent := strings.HasSuffix(h.event, "Stop") || h.event == host.EndEvent // these events take no additional context
	if n, err := strconv.ParseInt(edit.Raw(edit.Member(h.handler, "additionalContextLimit")), 10, 64); err == nil && !silent {
		handler["additionalContextLimit"] = n
	}
	identity := map[string]any{"event_name": snakeCase(h.event), "hooks": []any{handler}}
	matcher := edit.Member(edit.Items(h.array)[h.entryIndex].Value, "matcher")
	if matcher != nil && h.event != "UserPromptSubmit" && h.event != "Stop" {
		identity["matcher"] = edit.Scalar(matcher)
	}
	return fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(domain.JSON(identity))))
}

// codexTimeout returns the seconds that Codex gives a hook, whatever its file says.
func codexTimeout(h hook) int64 {
	seconds, err := strconv.ParseInt(h.timeout, 10, 64)
	switch {
	case h.event == host.EndEvent:
		return min(max(1, seconds), codexEndLimit)
	case err != nil:
		return 600
	}
	return max(1, seconds)
}

// checkCodexPluginTrust checks whether Codex trusts the plugin's hooks. Codex also compares a hash of all
// the plugin's files, which this does not compute.
func checkCodexPluginTrust(p Place, id string) []Finding {
	file := filepath.Join(codexHome(p), "config.toml")
	config, _ := readCodexConfig(file) // codexPluginID has read it without a syntax error
	name, market, _ := strings.Cut(id, "@")
	const hooks = "hooks/codex.json"
	installed, _ := filepath.Glob(filepath.Join(codexHome(p), "plugins/cache", market, name, "*", hooks))
	if len(installed) == 0 {
		return []Finding{bad("the files of the plugin are gone", "run codex plugin add "+id)}
	}

	const question = "whether the hooks of the plugin are trusted: "
	f, err := readFile(installed[len(installed)-1])
	if err != nil {
		return []Finding{unknown(question+err.Error(), "")}
	}
	found, err := codex().hookFile.editor.find(f.text)
	if err != nil {
		return []Finding{unknown(question+err.Error(), "")}
	}

	if wrong := codexSkippedHooks(id+":"+hooks, config, found); len(wrong) > 0 {
		return wrong
	}
	return []Finding{good("Codex trusts the hooks of the plugin, unless it was updated since")}
}
