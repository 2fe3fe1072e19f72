package markdown

import (
	"regexp"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
)

func examples() map[string]string {
	const outside = `" target="_blank" rel="noreferrer">`
	const tick, stars = "<i>`</i>", `<i>**</i>`
	return map[string]string{
		"# Plan\n**a** `<b>`\nsnake_case_name": `<p><strong class="heading"><i># </i>Plan</strong><strong>a</strong> <code>` + tick + `&lt;b&gt;` + tick + `</code>snake_case_name</p>`,
		"do **not**, **not ever**.":            `<p>do <strong>` + stars + `not` + stars + `</strong>, <strong>not ever</strong>.</p>`,
		"```diff\n@@\n-<a>\n+b\n c\n```":       `<pre><code><span class="soft">@@</span><del>-&lt;a&gt;</del><ins>+b</ins> c</code></pre>`,
		"Apply?\n- a\n+ b\n\n- tested":         `<p>Apply?</p><pre><code><del>- a</del><ins>+ b</ins></code></pre><ul><li><span class="marker">- </span><p>tested</p></li></ul>`,
		"3. a\n7. b":                           `<ol start="3"><li><span class="marker">3. </span><p>a</p></li><li><span class="marker">7. </span><p>b</p></li></ol>`,
		"if a:\n    rm \\\n  b":                `<p>if a:    rm \  b</p>`,
		"```\"><x>\n-<a>":                      `<pre><code>-&lt;a&gt;</code></pre>`,
		"|a|\n|-:|\n|1|":                       `<table tabindex="0"><thead><tr><th align="right">a</th></tr></thead><tbody><tr><td align="right">1</td></tr></tbody></table>`,
		"see https://example.com/a?b&c.":       `<p>see <a href="https://example.com/a?b&amp;c` + outside + `https://example.com/a?b&amp;c</a>.</p>`,
		`![plot](http://example.com/x)`:        `<p><a href="http://example.com/x` + outside + `plot</a></p>`,
		`[a](http://example.com/"x)`:           `<p>[a](<a href="http://example.com/` + outside + `http://example.com/</a>&#34;x)</p>`,
		"[a](java&#115;cript:x) [b](//example.com) [c](/do/ack) <data:x> me@example.com": `<p>[a](java&amp;#115;cript:x) [b](//example.com) [c](/do/ack) &lt;data:x&gt; me@example.com</p>`,
		"<script>x</script>\n\n<!-- y -->":                                               `<p>&lt;script&gt;x&lt;/script&gt;</p><p>&lt;!-- y --&gt;</p>`,
		"[warning]: disk":                                                                `<p>[warning]: disk</p>`,
		"a&#x202e;b\u202e\x1b[31mc":                                                      `<p>a&amp;#x202e;bc</p>`,
		strings.Repeat("- ", 40) + "<a>":                                                 "<pre>" + strings.Repeat("- ", 40) + "&lt;a&gt;</pre>",
	}
}

// Rules: WEB-10.1, SEC-5.1
func TestExamplesRenderAsExpected(t *testing.T) {
	for text, want := range examples() {
		if got := strings.ReplaceAll(string(Render(text)), "\n", ""); got != want {
			t.Errorf("%q\ngot  %s\nwant %s", text, got, want)
		}
	}
}

// Rules: SEC-5.1
func FuzzRender(f *testing.F) {
	for text := range examples() {
		f.Add(text)
	}
	f.Add("`<b>\x01b\U000e0041 <mark>`")

	const tag = `</?(p|i|strong|code|pre|ins|del|span|ul|ol|li|table|thead|tbody|tr|th|td|a)` +
		`( (class|align|start|tabindex|target|rel)="\w+"| href="(?i:https?)://[^"<]+")*>`
	const hiddenCharacter = `<mark>\\(u[0-9a-f]{4}|U[0-9a-f]{8})</mark>`
	allowed := regexp.MustCompile(tag + "|" + hiddenCharacter)
	f.Fuzz(func(t *testing.T, text string) {
		if html := string(Render(text)); strings.Contains(allowed.ReplaceAllString(html, ""), "<") {
			t.Error(html)
		}
	})
}

// awkward returns messages of the largest size that are hard on parsers.
func awkward() map[string]string {
	fill := func(head, unit string) string {
		return head + strings.Repeat(unit, (inbox.MaxMessageBytes-len(head)-7)/len(unit)) + "\n\nEND"
	}
	all := map[string]string{
		"short rows":  fill(strings.Repeat("|a", 5000)+"\n"+strings.Repeat("|-", 5000)+"\n", "one cell of a long row\n"),
		"references":  fill("[a]: http://example.com/"+strings.Repeat("x", 50000)+"\n\n", strings.Repeat("[a] ", 20)+"\n\n"),
		"deep blanks": fill(strings.Repeat("- ", 32)+"a"+strings.Repeat("\n", 4000), "a"),
		"deep lines":  fill("", strings.Repeat("- ", 10)+"a\n"),
	}
	stairs := ""
	for i := range 95 {
		stairs += strings.Repeat(" ", 20*i) + strings.Repeat("- ", 10) + "a\n"
	}
	all["stairs"] = fill(stairs+strings.Repeat("\n", 4000), "a")
	for _, unit := range []string{"[", "[a](", "[a](<b", "![[]()", "*a_ ", "a**b", "*", "`a``", "<", "<a:", ">", "- ", "-\r", "1. ", "\n", "a ", "a@", "&#", "&a", "http://a ", "www.a", "(http://a.b/)", "|`\\|`", "\t", "a line of some twenty bytes\n"} {
		all[unit] = fill("", unit)
	}
	return all
}

// Rules: WEB-10.2
func TestAwkwardTextGivesBoundedOutput(t *testing.T) {
	for name, text := range awkward() {
		if html := string(Render(text)); len(html) > 12*len(text) || !strings.Contains(html, "END") {
			t.Errorf("%q: %d bytes that end with %q", name, len(html), html[len(html)-20:])
		}
	}
}

func BenchmarkAwkward(b *testing.B) {
	for name, text := range awkward() {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				Render(text)
			}
		})
	}
}

// A person must see all that they agree to.
// Rules: WEB-10.1
func TestRenderHidesNoWord(t *testing.T) {
	for _, text := range []string{
		"| step | command |\n|-|-|\n| 1 | `ls | xargs rm <all>` |",
		"> a | b\n> :-|-\n> 1 | 2 | rm <all>",
		"a\n:-\nls | rm <all>",
		"```rm <all>\nls\n```",
		`[a](http://example.com "rm <all>")`,
		`![a](b "rm <all>")`,
	} {
		if html := string(Render(text)); !strings.Contains(html, "rm &lt;all&gt;") {
			t.Errorf("%q became %s", text, html)
		}
	}
}
