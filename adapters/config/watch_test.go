package config

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tundish-go/tundish/domain/forges"
)

// Rules: WATCH-3.3
func TestWatchSectionIsLoadedOrRefused(t *testing.T) {
	got, err := Load(write(t, `format: 1
watch:
  every: 1m
  trust: ["@ann", "app[bot]", 42]
  hosts:
    Git.example.com:
    a.test: {api: "http://[::1]:81"}
    b.test: {api: "http://127.0.0.1/v3", kind: github}
    c.test: {kind: Forgejo}
`), noHome(t))
	want := Watch{
		Every: time.Minute, Trust: []string{"ann", "app[bot]", "42"},
		Hosts: forges.Servers{"git.example.com": {}, "a.test": {API: "http://[::1]:81"}, "b.test": {API: "http://127.0.0.1/v3"}, "c.test": {Kind: forges.Gitea}},
	}
	if diff := cmp.Diff(want, got.Watch); err != nil || diff != "" {
		t.Error(err, diff)
	}
	for text, says := range map[string]string{
		`every: 0`:                                       "not a duration",
		`hosts: {a: {kind: gogs}}`:                       "write one of github, gitlab, gitea, forgejo",
		`hosts: {github.com: {kind: gitea}}`:             "is a GitHub server",
		`trust: ann`:                                     "not a list",
		`trust: ["*"]`:                                   "not a login",
		`hosts: {"https://a.test": {}}`:                  "not the name of a host",
		`hosts: {a: {api: "a.test"}}`:                    "not the address",
		`hosts: {a: {api: "http://a.test"}}`:             "unencrypted",
		`hosts: {a: {api: "http://localhost.a.test"}}`:   "unencrypted",
		`hosts: {a: {api: "https://me:hunter2@a.test"}}`: "without a user",
	} {
		_, err := Load(write(t, "format: 1\nwatch: {"+text+"}\n"), noHome(t))
		if err == nil || !strings.Contains(err.Error(), says) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: got %v, want %q", text, err, says)
		}
	}
}

// Rules: WATCH-1.4
func TestTrustIsAddedWithoutOtherChanges(t *testing.T) {
	const list = "  trust:\n    - \"a[bot]\"\n"
	for text, want := range map[string]string{
		"":                                      "format: 1\nwatch:\n" + list,
		"# mine":                                "# mine\nformat: 1\nwatch:\n" + list,
		"format: 1 # one\n":                     "format: 1 # one\nwatch:\n" + list,
		"watch:\nformat: 1\n":                   "watch:\n" + list + "format: 1\n",
		"format: 1\nwatch: # w\n  every: 1m":    "format: 1\nwatch: # w\n" + list + "  every: 1m",
		"format: 1\r\nwatch:\r\n every: 1m\r\n": "format: 1\r\nwatch:\r\n trust:\r\n   - \"a[bot]\"\r\n every: 1m\r\n",
		"format: 1\nwatch: {every: 1m}\n":       "",
		"{format: 1}\n":                         "",
		"format: 1\nwatch:\n  trust:\n":         "",
	} {
		if got, err := WithTrust([]byte(text), []string{"a[bot]"}); string(got) != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q, %v; want %q", text, got, err, want)
		}
	}
}

// Rules: WATCH-18.3
func TestAServerIsAddedWithoutOtherChanges(t *testing.T) {
	const entry = `a.test: {kind: gitea, api: "https://a.test:3000/api/v1"}`
	for text, want := range map[string]string{
		"":                                      "format: 1\nwatch:\n  hosts:\n    @\n",
		"format: 1 # one":                       "format: 1 # one\nwatch:\n  hosts:\n    @\n",
		"format: 1\r\nwatch:\r\n every: 1m\r\n": "format: 1\r\nwatch:\r\n hosts:\r\n   @\r\n every: 1m\r\n",
		"watch:\n  hosts: # none\nformat: 1\n":  "watch:\n  hosts: # none\n    @\nformat: 1\n",

		"format: 1\nwatch:\n    hosts:\n        b.test: {}\n": "format: 1\nwatch:\n    hosts:\n        @\n        b.test: {}\n",
		"format: 1\nwatch:\n  hosts: {}\n":                    "format: 1\nwatch:\n  hosts: {@}\n",
		"format: 1\nwatch: {trust: [é], hosts: {b.test: {}}}": "format: 1\nwatch: {trust: [é], hosts: {@, b.test: {}}}",
		`{"format": 1}`:         `{watch: {hosts: {@}}, "format": 1}`,
		"format: 1\nwatch: ~\n": "",
		"format: 1\n...\n":      "",
	} {
		got, err := WithServer([]byte(text), "a.test", forges.Entry{Kind: forges.Gitea, API: "https://a.test:3000/api/v1"})
		if want = strings.Replace(want, "@", entry, 1); string(got) != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q, %v; want %q", text, got, err, want)
		}
	}
}
