package forge

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"unicode/utf8"
)

// Rules: WATCH-7.1, WATCH-8.1
func TestEachKindOfNewsHasItsText(t *testing.T) {
	look := Look{
		Repo: "me/app", Branch: "fix", Head: "0123456789",
		Checks: []Check{
			{Key: "1", Result: Red, Name: "test", Step: "Run", Command: "show 1", Cause: func(int) string { return "a\r\nb\n" }},
			{Key: "2", Result: Red, Name: "test"},
			{Key: "3", Result: Red, Name: "slow", TimedOut: true, URL: "URL"},
			{Key: "4", Result: Red, Name: "two\nlines"},
			{Key: "5", Result: Red, Name: "last", Step: "Unquoted", URL: "URL"},
		},
		Pulls: []Pull{{
			Number: 7, URL: "URL", Base: "main", Closed: true, Merged: true,
			Reviews:      []Remark{{ID: "r", Author: "ann", Member: true, Verdict: "approved", Body: "good", URL: "URL"}},
			LineComments: []Remark{{ID: "l", Author: "ann", Review: "r", Place: "a.go:1", Body: "typo"}},
			Comments:     []Remark{{ID: "c", Author: "eve", Body: "unsaid", URL: "URL"}},
		}},
	}
	const want = `me/app: test, slow, "two\nlines", last failed on fix at 0123456.
Log: show 1
Log: URL
test failed in the step "Run":
> a
> b
slow timed out.
me/app: ann approved pull request #7 (fix). URL
> good
> a.go:1: typo
me/app: eve commented on pull request #7 (fix). URL (not quoted: the author is not a collaborator, and not in watch.trust of the user's configuration)
me/app: pull request #7 (fix) was merged into main. URL
`
	got := ""
	for _, m := range Next(State{Since: 1}, look).Mail {
		got += m.Text + "\n"
	}
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// Rules: WATCH-7.1
func TestLongTextsKeepWhatMatters(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	some := func(most int) string { return strings.Repeat("é", rng.IntN(most)) }
	for range 200 {
		n := 1 + rng.IntN(1<<rng.IntN(9))
		look := Look{Repo: some(60), Branch: some(60), Head: "1"}
		p := Pull{Reviews: []Remark{{ID: "r", Author: "ann", Member: true, Body: strings.Repeat("é", 3000)}}}
		for i := range n {
			id := fmt.Sprint("<", i, ">")
			cause := func(limit int) string { return strings.Repeat("x", limit-3) + "END" }
			look.Checks = append(look.Checks, Check{Key: id, Name: id + some(12), Step: some(200), Result: Red, Command: "show", Cause: cause})
			p.LineComments = append(p.LineComments, Remark{ID: id, Author: "ann", Review: "r", Place: id, Body: some(900)})
		}
		look.Pulls = []Pull{p}
		mail, last := Next(State{Since: 1}, look).Mail, fmt.Sprint("<", n-1, ">")
		for i, c := range []struct {
			whole  int // up to so many are all named
			ending string
		}{{60, "END"}, {7, "has everything]"}} {
			text := mail[i].Text
			named := strings.Contains(text, last) || n > c.whole && strings.Contains(text, " more ")
			if len(text) > 3000 || len(text) < 2500 || !utf8.ValidString(text) || !named || !strings.HasSuffix(text, c.ending) {
				t.Fatalf("%d parts give %d bytes: %s", n, len(text), text)
			}
		}
	}
}

// Rules: WATCH-7.3
func TestEqualCausesAreQuotedOnce(t *testing.T) {
	shared := strings.Repeat("a line that all jobs print\n", 20)
	for name, c := range map[string]struct {
		causes [3]string
		want   string
	}{
		"equal":           {[3]string{"error: x", "error: x", "error: x"}, "a, b, c"},
		"other numbers":   {[3]string{"v20\nfailed in 3.1s", "v22\nfailed in 12s", "v24\nfailed in 9s"}, "a, b, c"},
		"another system":  {[3]string{shared + "on linux", shared + "on macos", shared + "on windows"}, "a, b, c"},
		"another failure": {[3]string{shared + "FAIL one", shared + "FAIL two", shared + "FAIL one"}, "a, c|b"},
		"other words":     {[3]string{"disk full", "no network", "no network"}, "a|b, c"},
		"no logs":         {[3]string{}, "a|b|c"},
	} {
		look := Look{Head: "1"}
		for i, text := range c.causes {
			job := string(rune('a' + i))
			look.Checks = append(look.Checks, Check{Key: job, Name: job, Step: "Test", Result: Red, Cause: func(int) string { return text }})
		}
		var got []string
		for line := range strings.Lines(Next(State{}, look).Mail[0].Text) {
			if names, _, found := strings.Cut(line, " failed in the step"); found {
				got = append(got, names)
			}
		}
		if strings.Join(got, "|") != c.want {
			t.Errorf("%s: got %q, want %s", name, got, c.want)
		}
	}
}

// Rules: WATCH-7.3
func TestDifferentCausesShareAMail(t *testing.T) {
	look := Look{Head: "1"}
	for _, job := range []string{"a", "b", "c"} {
		cause := func(limit int) string { return strings.Repeat(job, limit-4) + "END" + job }
		look.Checks = append(look.Checks, Check{Key: job, Name: job, Result: Red, Cause: cause})
	}
	if text := Next(State{}, look).Mail[0].Text; strings.Count(text, "END") != 3 || len(text) < 2900 || len(text) > 3000 {
		t.Errorf("%d bytes: %s", len(text), text)
	}
}
