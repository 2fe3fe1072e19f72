package routes

import (
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// spec is a parsed SPEC. For exec:PROGRAM, the form is "exec" and the rest is PROGRAM.
type spec struct{ form, rest string }

// parseSpec parses a SPEC that must have one of the given forms. Error messages use the parameter
// what to name the SPEC's purpose, such as "verifier".
func parseSpec(what, text string, forms ...string) (spec, error) {
	for _, form := range forms {
		if form == FormHTTP && isHTTPURL(text) {
			return spec{form, text}, nil
		}
		rest, ok := strings.CutPrefix(text, form+":")
		if !ok || form == FormHTTP {
			continue
		}

		if form == FormMail && rest != "" {
			return spec{}, &domain.Error{
				Code: domain.Invalid, Text: fmt.Sprintf("%q has something after mail:", redact(text)),
				Remedy: "write only mail:, and give the agent's name as the prompt's session",
			}
		}
		if form != FormMail && strings.TrimSpace(rest) == "" {
			return spec{}, &domain.Error{Code: domain.Invalid, Text: fmt.Sprintf("nothing follows %s:", form), Remedy: "use " + listForms(forms)}
		}
		if form == FormInbox {
			if err := inbox.CheckQueue(rest); err != nil {
				return spec{}, err
			}
		}
		if form == FormOpencode && !isHTTPURL(strings.ToLower(rest)) {
			return spec{}, &domain.Error{
				Code: domain.Invalid, Text: fmt.Sprintf("%q has no server address", redact(text)),
				Remedy: "write opencode:http://HOST:PORT or opencode:https://HOST",
			}
		}

		return spec{form, rest}, nil
	}
	return spec{}, &domain.Error{Code: domain.Invalid, Text: fmt.Sprintf("%q is not a valid %s", redact(text), what), Remedy: "use " + listForms(forms)}
}

func isHTTPURL(text string) bool {
	return strings.HasPrefix(text, "http://") || strings.HasPrefix(text, "https://")
}

// redact returns the part of an invalid SPEC that a message may show: an address up to
// its host, or a command without its arguments. If there may be a password, it shows only
// the form.
func redact(text string) string {
	safe := safePrefix(text)
	if shown := domain.Shorten(safe); safe == text || shown != safe {
		return shown // it is complete, or Shorten has marked the cut
	}
	return safe + "…"
}

// safePrefix returns the beginning of a SPEC that cannot contain a secret.
func safePrefix(text string) string {
	if strings.Contains(text, "@") { // there may be a user and a password
		first := strings.IndexAny(text, ":@")
		if text[first] == '@' {
			return ""
		}
		return text[:first+1]
	}

	if at := strings.IndexAny(text, " ?#&="); at >= 0 {
		text = text[:at]
	}

	// Unless it is the path of a file, it may be an address, with or without a scheme.
	first, rest, _ := strings.Cut(text, "/")
	if isFile := strings.Trim(first, ".~") == ""; isFile {
		return text
	}
	if hasScheme := strings.HasSuffix(first, ":") && strings.HasPrefix(rest, "/"); hasScheme {
		host, _, _ := strings.Cut(rest[1:], "/")
		return first + "//" + host
	}
	return first
}

// listForms shows how to write each of the forms, for an error message.
func listForms(forms []string) string {
	known := map[string]string{
		FormExec: "exec:PROGRAM", FormHTTP: "http://… or https://…", FormOpencode: "opencode:URL", FormInbox: "inbox:QUEUE",
		FormMail: "mail:",
	}
	texts := make([]string, len(forms))
	for i, form := range forms {
		texts[i] = known[form]
	}
	return strings.Join(texts, ", ")
}

func delivererForms() []string {
	return []string{FormExec, FormHTTP, FormOpencode, FormInbox, FormMail}
}

func verifierForms() []string { return []string{FormExec, FormOpencode} }

// splitDeliver splits the value of --deliver, [GLOB=]SPEC, into its two parts. A glob may contain
// an equals sign, so the split is at the first one that a known form follows.
func splitDeliver(text string) (glob, rest string) {
	startsWithForm := func(text string) bool {
		for _, form := range []string{"exec:", "http://", "https://", "opencode:", "inbox:", "mail:"} {
			if strings.HasPrefix(text, form) {
				return true
			}
		}
		return false
	}

	if startsWithForm(text) {
		return "", text
	}
	for i := range len(text) {
		if text[i] == '=' && startsWithForm(text[i+1:]) {
			return text[:i], text[i+1:]
		}
	}
	if glob, rest, ok := strings.Cut(text, "="); ok && !strings.ContainsAny(glob, ":/") { // not the query of an address
		return glob, rest
	}
	return "", text
}
