package forgetest

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
)

// rewritten returns a theatre that changes the answers of the recorded Gitea.
func rewritten(change func(path, body string) string) theatre {
	return func(t *testing.T, scene string, play func(*testing.T, *place)) {
		replay(t, scene, func(t *testing.T, p *place) {
			server := p.transport
			p.transport = transportFunc(func(req *http.Request) (*http.Response, error) {
				resp, _ := server.RoundTrip(req)
				body, err := io.ReadAll(resp.Body)
				resp.Body = io.NopCloser(strings.NewReader(change(req.URL.Path, string(body))))
				return resp, err
			})
			play(t, p)
		})
	}
}

// Rules: WATCH-20.8
func TestForgejosJobsAreMatchedByPosition(t *testing.T) {
	playAll(t, map[string]scene{"rerun": scenes["rerun"]}, rewritten(func(path, body string) string {
		var page struct{ Jobs []struct{ ID int64 } }
		if !strings.HasSuffix(path, "/jobs") || json.Unmarshal([]byte(body), &page) != nil {
			return body
		}
		return fmt.Sprintf(`[{"id":%d},{"id":9999}]`, page.Jobs[0].ID)
	}))
}

// Rules: WATCH-20.1
func TestLaterGiteaCancelsInOtherWords(t *testing.T) {
	for _, words := range []string{"Cancelled after 3s", "Canceled after 3s"} {
		playAll(t, map[string]scene{"cancellation": scenes["cancellation"]}, rewritten(func(_, body string) string {
			return strings.ReplaceAll(body, "Has been cancelled", words)
		}))
	}
}

// Rules: WATCH-19.5
func TestBotOnGitLabWakesNobody(t *testing.T) {
	const bot = "project_42_bot_0a"
	opened := fragileScenes["failure-with-review"][0]
	commented := opened
	commented.do = func(s stage) { s.(*gitLabStage).server.Roles[bot] = 30; s.comment(bot, unsaid) }
	commented.mail, commented.says = "comment", []string{"not quoted:", "!" + unsaid}
	playAll(t, map[string]scene{"bot": {opened, commented}}, simulated(onGitLab))
}
