package redact

import (
	"math/rand/v2"
	"net/url"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/outbox"
)

// Rules: OUT-15.26
func TestTextKeepsOnlySchemeAndHostOfEachAddress(t *testing.T) {
	for text, want := range map[string]string{
		"no address, and 3:// is none":                        "no address, and 3:// is none",
		"postgres://db/mail is no webhook":                    "postgres://db/mail is no webhook",
		"http://h:81 and https://h/ have no path":             "http://h:81 and https://h/ have no path",
		`Post "https://h/hooks/key": refused`:                 `Post "https://h/…": refused`,
		"HTTPS://ann:key@[::1]:81/key/, then (http://h?key).": "HTTPS://[::1]:81/…/, then (http://h/…).",
		`url: http://h/bot1:key/send\u000anext line`:          `url: http://h/…\u000anext line`,
		"http://h/?next=https://other/key":                    "http://h/…",
	} {
		if got := Text(text); got != want {
			t.Errorf("%s\n got %s\nwant %s", text, got, want)
		}
	}
}

// Rules: OUT-15.17
func TestTextMasksPasswords(t *testing.T) {
	for text, want := range map[string]string{
		"cannot reach postgres://shop:s3cret@db/shop": "cannot reach postgres://shop:******@db/shop",
		"host=db password=s3cret: refused":            "host=db password=******* refused",
		"https://ann:s3/cret@h/key":                   "https://h/…",
		`password=******\u000anext line`:              `password=******\u000anext line`,
		`http://h:81\u000aann@example.com`:            `http://h:81\u000aann@example.com`,
	} {
		if got := Text(text); got != want {
			t.Errorf("%s\n got %s\nwant %s", text, got, want)
		}
	}
}

// Rules: OUT-15.26
func TestEchoesRemovesTheLongPartsOfAnAddress(t *testing.T) {
	address, err := url.Parse("https://h/in/1234567/open%20sesame?v=2&sig=a%2Bb%2Bc%2Bd%2Be")
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]string{
		"Cannot POST /in/1234567/open%20sesame": "Cannot POST /…",
		`{"path":"\/in\/1234567\/open sesame"}`: `{"path":"\/in\/1234567\/…"}`,
		"the signature a+b+c+d+e is wrong":      "the signature … is wrong",
		"sign in again, with version 2":         "sign in again, with version 2",
	} {
		if got := Echoes(text, address); got != want {
			t.Errorf("%s\n got %s\nwant %s", text, got, want)
		}
	}
}

// Rules: OUT-15.27
func TestErrorsOfEarlierReleasesLoseTheirSecrets(t *testing.T) {
	const advice = "; redirects are not followed, so correct the route)"
	for stored, want := range map[string]string{
		"nothing was sent to http://h/hooks/q7Zk2madeUp9: it cannot be reached":        "nothing was sent to http://h/…: it cannot be reached",
		"the worker stops: http://h/q7Zk2madeUp9 gave no answer: EOF":                  "the worker stops: http://h/… gave no answer: EOF",
		"http://h/hooks/q7Zk2madeUp9 answered 404 Not Found: no hook q7Zk2madeUp9":     "http://h/… answered 404 Not Found: no hook …",
		"http://h/key answered 308 Permanent Redirect (to https://other/key/" + advice: "http://h/… answered 308 Permanent Redirect (to https://other/…/" + advice,
		"opencode answered 307 Temporary Redirect (to /key/session" + advice:           "opencode answered 307 Temporary Redirect (to /…" + advice,
		"send.sh ended with exit status 1: /srv/agents/web answered nothing":           "send.sh ended with exit status 1: /srv/agents/web answered nothing",
	} {
		got := Stored(outbox.Entry{LastError: stored, ParkedError: stored})
		if got.LastError != want || got.ParkedError != want {
			t.Errorf("%s\n got %s\n and %s\nwant %s", stored, got.LastError, got.ParkedError, want)
		}
	}
}

// An error is read, stored and read again many times.
func TestRedactingTwiceChangesNothingMore(t *testing.T) {
	pieces := []string{"http://h", "https://h:1", "/", "/q7Zk2madeUp9", "?a=b", " ", " answered ", ": ", `"`, "é", ".", ")"}
	random := rand.New(rand.NewPCG(1, 2))
	for range 5000 {
		var text strings.Builder
		for range random.IntN(9) {
			text.WriteString(pieces[random.IntN(len(pieces))])
		}
		once := storedError(text.String())
		if twice := storedError(once); twice != once {
			t.Fatalf("%q became %q, and then %q", text.String(), once, twice)
		}
	}
}
