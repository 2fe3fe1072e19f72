package forge

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"unicode/utf8"
)

// Rules: WATCH-8.4
func TestOnlyWhatAPersonSeesIsQuoted(t *testing.T) {
	const code = "use `<!-- a -->` or ``<b>`` here\n```html\n<details><!-- b --></details>\n```"
	for body, want := range map[string]string{
		"a <!-- state\n`x` -->b":        "a b",
		"a\n<!-- never closed\nb":       "a",
		"[state]: #QUJD\ntext":          "text",
		"a\r\n\r\n\r\n<!-- b -->\r\nc":  "a\n\nc",
		"![high](https://x.test/h.svg)": "[high]",
		`<img src="shot.png">`:          "[image]",
		"<details>\n<summary><b>Why</b></summary>\n<details open>a</details>b</details>c": "[folded: Why]c",
		"<details>\n```\n</details>\n```\nstill folded</details>c":                        "[folded: ]c",
		"<details open><summary>Why</summary>\nshown</details>":                           "Why\nshown",
		"a</details><details>never closed":                                                "a[folded: ]",
		"<table><tr><td>a</td><td>b</td></tr><tr><td>c<br>d</td></tr></table>":            "a b \nc\nd",
		"[fix](https://x.test/" + strings.Repeat("QUJD", 50) + ")":                        "[fix]",
		"see [this](https://x.test/a), Vec<T> and a < b":                                  "see [this](https://x.test/a), Vec<T> and a < b",
		code: code,
	} {
		if got := visibleText(body); got != want {
			t.Errorf("%q: got %q, want %q", body, got, want)
		}
	}
}

func reviewMail(body string, findings ...string) string {
	p := Pull{Number: 7, Reviews: []Remark{{ID: "r", Author: "app[bot]", Body: body, URL: "URL", Command: "gh api ALL"}}}
	for i, text := range findings {
		p.LineComments = append(p.LineComments, Remark{ID: fmt.Sprint(i), Author: "app[bot]", Review: "r", Place: fmt.Sprint("src/shop/cart.go:", i), Body: text})
	}
	return Next(State{Since: 1}, Look{Pulls: []Pull{p}, Trust: []string{"app[bot]"}}).Mail[0].Text
}

// Rules: WATCH-8.4
func TestReviewNamesACommandOnlyIfSomethingIsLeftOut(t *testing.T) {
	for finding, ending := range map[string]string{
		"typo<!-- id -->": "cart.go:0: typo",
		"typo <details><summary>Fix</summary>x</details>": "typo [folded: Fix]\nShortened. Read all: gh api ALL",
		strings.Repeat("word ", 999):                      "…\nShortened. Read all: gh api ALL",
	} {
		if got := reviewMail("", finding); !strings.HasSuffix(got, ending) {
			t.Errorf("want the ending %q:\n%s", ending, got)
		}
	}
}

// Rules: WATCH-8.4
func TestLongReviewListsEveryFindingBeforeDetails(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	labels := []string{"", "_Bug_ | _Major_\n\n", "![high](https://x.test/h.svg)\n\n", "<details><summary>Checked</summary>x</details>\n"}
	for range 30 {
		var findings []string
		for i := range 1 + rng.IntN(45) {
			findings = append(findings, fmt.Sprintf("%sThe rebate is taken off twice in <%d>. DETAIL %s", labels[rng.IntN(4)], i, strings.Repeat("é ", 1000)))
		}
		text := reviewMail("SUMMARY "+strings.Repeat("é", rng.IntN(3000)), findings...)
		list, _, _ := strings.Cut(text, "DETAIL")
		if strings.Count(list, "twice in <") != len(findings) || !strings.Contains(list, "SUMMARY") ||
			len(text) > 3000 || !utf8.ValidString(text) || !strings.HasSuffix(text, "gh api ALL") {
			t.Fatalf("%d findings give %d bytes:\n%s", len(findings), len(text), text)
		}
	}
}

func FuzzReview(f *testing.F) {
	f.Add("<details><summary>`a`</summary>\n```\n<!--", "_a_\n![b](c). d", uint8(90))
	f.Fuzz(func(t *testing.T, body, finding string, n uint8) {
		findings := []string{"one"}
		for range n {
			findings = append(findings, finding)
		}
		if text := reviewMail(body, findings...); len(text) > 3000 || !strings.Contains(text, "cart.go:0: one") {
			t.Fatalf("got %q", text)
		}
	})
}

// Looks are 100 seconds apart.
// Rules: WATCH-8.5, WATCH-12.1
func TestEditsAndDequeuesAreNewsOnceTheySettle(t *testing.T) {
	says := func(author string, bodies ...string) []Look {
		looks := []Look{{Pulls: []Pull{{}}}}
		for _, body := range bodies {
			r := Remark{ID: "c", Author: author, Body: body}
			if body == "304" {
				r = Remark{ID: "c"}
			}
			looks = append(looks, Look{Pulls: []Pull{{Comments: []Remark{r}}}})
		}
		return looks
	}
	queue := func(pulls ...Pull) (looks []Look) {
		for _, p := range pulls {
			looks = append(looks, Look{Head: "1" + p.Head, Pulls: []Pull{p}})
		}
		return looks
	}
	out, again, pushed := Pull{Dequeued: 150}, Pull{Dequeued: 550}, Pull{Dequeued: 150, Head: "new"}
	for name, c := range map[string]struct {
		looks []Look
		want  string
	}{
		"a placeholder":         {says("app[bot]", "wait", "304", "found", "found", "found", "found"), "|comment!||||comment!|"},
		"still writing":         {says("app[bot]", "wait", "1", "1", "2", "2", "2"), "|comment!|||||comment!"},
		"changed back":          {says("app[bot]", "a", "b", "a", "a", "a"), "|comment!||||"},
		"only hidden changes":   {says("app[bot]", "a<!--1-->", "a<!--2-->", "a<!--2-->", "a<!--2-->"), "|comment!|||"},
		"a hidden placeholder":  {says("app[bot]", "<!-- wait -->", "a", "a", "a"), "||||comment!"},
		"before the first look": {says("app[bot]", "wait", "a", "a", "a")[1:], "|||comment!"},
		"an unknown app":        {says("other[bot]", "wait", "a", "a", "a"), "|comment|||"},
		"a trusted person":      {says("Bot", "wait", "a", "a", "a"), "|comment!|||"},
		"out of the queue":      {queue(Pull{}, out, out, out, Pull{}, again, again), "||dequeued!||||dequeued!"},
		"merged by the queue":   {queue(Pull{}, out, Pull{Dequeued: 150, Closed: true, Merged: true}), "||closed"},
		"queued again at once":  {queue(Pull{}, out, Pull{}, Pull{}), "|||"},
		"out by a push":         {queue(Pull{}, pushed, pushed, pushed), "|||"},
		"out long ago":          {queue(Pull{Dequeued: 50}, Pull{Dequeued: 50}, Pull{Dequeued: 50}), "||"},
		"the list flickers":     {queue(Pull{}, out, out, Pull{}, out, out), "||dequeued!|||"},
	} {
		if got := replay(t, c.looks...); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
