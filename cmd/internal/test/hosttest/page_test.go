//go:build linux

package hosttest_test

import (
	"html"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// browser is what a person sees of their agents.
type browser struct {
	*run
	http.Client
	base   string
	server child
}

// browse starts `tundish web`, and opens the address that it prints.
func (r *run) browse() *browser {
	r.t.Helper()
	return r.browseWith("tundish")
}

// browseWith is browse with another way to start the program.
func (r *run) browseWith(program ...string) *browser {
	r.t.Helper()
	server := r.start(append(program, "web", "--listen", "127.0.0.1:0"), nil, "web.txt")
	r.t.Cleanup(server.kill)
	jar, err := cookiejar.New(nil)
	if err != nil {
		r.t.Fatal(err)
	}
	b := &browser{run: r, server: server, Client: http.Client{Jar: jar}}
	var code string
	r.until("the page is served", func() (ok bool) {
		b.base, code, ok = strings.Cut(strings.TrimSpace(r.read(filepath.Join(r.root, "web.txt"))), "/?")
		return ok
	})
	b.see("/?" + code)
	return b
}

// see gives a page.
func (b *browser) see(path string) string {
	b.t.Helper()
	return b.text(b.Get(b.base + path))
}

func (b *browser) text(answer *http.Response, err error) string {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != http.StatusOK {
		b.t.Fatalf("%s: %v\n%s", answer.Status, err, text)
	}
	return string(text)
}

// write fills in the only form of a page that does an action, and gives the next page.
func (b *browser) write(page, action, text string) string {
	b.t.Helper()
	page = regexp.MustCompile(`(?s)<template .*?</template>`).ReplaceAllString(page, "") // a browser does not show them
	forms := regexp.MustCompile(`(?s)<form class="write" method="post" action="/do/`+action+`">.*?</form>`).FindAllString(page, -1)
	if len(forms) != 1 {
		b.t.Fatalf("%d forms to %s in\n%s", len(forms), action, page)
	}
	fields := url.Values{"text": {text}}
	for _, field := range regexp.MustCompile(`name="(\w+)" value="([^"]*)"`).FindAllStringSubmatch(forms[0], -1) {
		fields.Set(field[1], html.UnescapeString(field[2]))
	}
	return b.text(b.PostForm(b.base+"/do/"+action, fields))
}

// TestPageWakesAndAnswersAnAgent has an idle session of Claude Code, and its user at the web page.
// What they write there wakes the agent. It asks back and waits, and its command prints what the
// page sends.
// Rules: MSG-5.1, WAKE-6.2, WEB-3.1, WEB-5.1
func TestPageWakesAndAnswersAnAgent(t *testing.T) {
	t.Parallel()
	r := newRun(t, claude{}).setUp()
	s := r.open(claude{}, "app", "app.claude")
	asked := s.on("Fix the login.", func(string) call { return s.host.shell("tundish send " + person + " --wait 2m 'Which one?'") })
	r.waits(1)
	b := r.browse()
	r.contains(b.write(b.see("/agent?name="+s.name), "send", "Fix the login."), "Your message was sent to "+s.name)
	r.until("the page has the question", func() bool { return strings.Contains(b.see("/"), "Which one?") })
	b.write(b.see("/"), "reply", "The second one.")
	if got := strings.TrimSpace(s.unattended(asked)); got != "The second one." || s.last().Agent != 2 {
		t.Errorf("the model reads %q in request %d", got, s.last().Agent)
	}
}
