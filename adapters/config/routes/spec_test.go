package routes

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain"
)

// Rules: OUT-16.9
func TestSpecIsParsedOrRefused(t *testing.T) {
	for text, want := range map[string]spec{
		"exec:a b": {FormExec, "a b"}, "http://h/": {FormHTTP, "http://h/"}, "https://h": {FormHTTP, "https://h"},
		"opencode:http://h": {FormOpencode, "http://h"}, "inbox:q": {FormInbox, "q"}, "mail:": {FormMail, ""},
	} {
		if got, err := parseSpec("receiver", text, delivererForms()...); err != nil || got != want {
			t.Errorf("%q is %+v, %v", text, got, err)
		}
	}
	for _, text := range []string{"", "exec", "exec: ", "inbox:", "http:h", "HTTP://h", "ftp://ann:secret@h", "exe:x", strings.Repeat("x", 99)} {
		_, err := parseSpec("receiver", text, delivererForms()...)
		if domain.CodeOf(err) != domain.Invalid || !strings.Contains(err.Error(), "use exec:PROGRAM, http://… or https://…, opencode:URL, inbox:QUEUE") {
			t.Errorf("%q gives %v", text, err)
		} else if strings.Contains(err.Error(), "secret") || strings.Contains(err.Error(), "ann") || len(err.Error()) > 200 {
			t.Errorf("%q shows too much: %v", text, err)
		}
	}
	for text, want := range map[string][2]string{
		"exec:a=b": {"", "exec:a=b"}, "web-*=exec:a=inbox:b": {"web-*", "exec:a=inbox:b"}, "a=b=https://h/?x=y": {"a=b", "https://h/?x=y"},
		"web=smtp:x": {"web", "smtp:x"}, "smtp:x=y": {"", "smtp:x=y"}, "=exec:a": {"", "exec:a"}, "a:b=mail:": {"a:b", "mail:"},
		"host/hook?key=secret": {"", "host/hook?key=secret"}, "team/*=mail:": {"team/*", "mail:"},
	} {
		if glob, rest := splitDeliver(text); glob != want[0] || rest != want[1] {
			t.Errorf("%q is split into %q and %q", text, glob, rest)
		}
	}
}

// What is no good is shown as far as it can hold no secret.
// Rules: OUT-16.9
func TestInvalidSpecIsShownWithoutSecrets(t *testing.T) {
	for text, want := range map[string]string{
		"": "", "exe:cat": "exe:cat", "smtp:ann": "smtp:ann", "opencode:x": "opencode:x", "htp://host:80": "htp://host:80",
		"htp://ann:secret@host/": "htp:…", "ann:secret@host": "ann:…", "secret@host:80": "…", "exec": "exec",
		"htps://host/hook/secret": "htps://host…", "htps://host?key=secret": "htps://host…", "exce:curl -H secret": "exce:curl…",
		"x?secret": "x…", "key=secret": "key…", "opencode:host/?auth=secret": "opencode:host…",
		"opencode:http:/ann:secret@host": "opencode:…",

		"hooks.example.com/services/secret": "hooks.example.com…",
		"opencode:host:80/secret":           "opencode:host:80…",
		"https:/host/secret":                "https:…",
		"host/secret/https://other":         "host…",
		"exce:curl -H secret https://host":  "exce:curl…",
		"./bin/send.sh":                     "./bin/send.sh",
		"/bin/send secret":                  "/bin/send…",
		"~/send":                            "~/send",
	} {
		if got := redact(text); got != want {
			t.Errorf("%q is shown as %q, want %q", text, got, want)
		}
	}
}
