//go:build unix

package main_test

import (
	"encoding/json"
	"fmt"
	"go/version"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
	"github.com/tundish-go/tundish/internal/test/isolated"
)

// Where testdata/released/record-sessions.sh has worked.
const (
	recordedHome     = "/srv/ann"
	recordedDatabase = "/.local/state/tundish/tundish.db"
)

// oldHome is a home folder that a release has left, with today's program on the PATH. The test's
// process is the host of its session.
type oldHome struct {
	*testing.T
	build build
	path  string
	store *records.Store
}

func eachOldHome(t *testing.T, test func(h oldHome)) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	eachDriver(t, func(t *testing.T, b build) {
		eachFixture(t, "sessions.tar.gz", func(t *testing.T, f fixture) {
			h := oldHome{T: t, build: b, path: git.Resolve(f.dir)}
			h.store = records.Open(h.path, h.path+recordedDatabase)
			h.sh(`tar -xmzf "$1"; mv "$2" "$3"`, f.path, records.Open(h.path, recordedHome+recordedDatabase).Folder(), h.store.Folder())
			h.sh(`rm -f "$1"; mkdir "$1"`, filepath.Join(h.store.Folder(), "poller.log")) // a poller would outlive the test, and without a log none starts
			test(h)
		})
	})
}

func (h oldHome) sh(script string, args ...string) string {
	h.Helper()
	cmd := exec.CommandContext(h.Context(), "sh", append([]string{"-ec", script, "sh"}, args...)...)
	cmd.Dir = h.path
	cmd.Env = append([]string{
		"HOME=" + h.path, "PATH=" + filepath.Dir(h.build.path) + ":" + os.Getenv("PATH"), "GIT_CONFIG_NOSYSTEM=1", isolated.HiddenConfiguration(),
		"CLAUDE_CODE_ENTRYPOINT=cli", "CLAUDE_PID=" + strconv.Itoa(os.Getpid()), isolated.PatientHooks,
	}, h.build.env...)
	out, err := cmd.CombinedOutput()
	if err != nil {
		h.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}

// isAtLeast reports whether the home is from a release or a later one. Those that are named after commits are the earliest.
func (h oldHome) isAtLeast(release string) bool {
	return version.Compare("go"+filepath.Base(filepath.Dir(h.Name())), "go"+release) >= 0
}

// clone makes a repository on the branch that the release has seen, and returns its folder.
func (h oldHome) clone(name string) string {
	h.sh(`git init -qb topic "$1"; git -C "$1" remote add origin "git@example.com:me/$1.git"`, name)
	return filepath.Join(h.path, name)
}

// adopt moves the open session of a conversation to this home folder and this process.
func (h oldHome) adopt(conversation string) {
	h.Helper()
	s := h.store.ByConversation("claude-code", conversation)
	if s == nil {
		h.Fatalf("the conversation %s has no record", conversation)
	}
	if waiter := h.store.WaiterOf(s); waiter.Conversation != conversation {
		h.Errorf("the waiter of %s is %+v", s.Name, waiter)
	}
	path, id := filepath.Join(h.store.Folder(), "open/"+s.Key), os.Getpid()
	text, err := os.ReadFile(path)
	if err != nil {
		h.Fatal(err)
	}
	key := fmt.Sprint("claude-code-", id)
	for name, value := range map[string]string{"key": key, "process": strconv.Itoa(id), "birth": process.StartTime(id), "space": process.PIDNamespace()} {
		text = regexp.MustCompile("(?m)^"+name+" .*").ReplaceAllLiteral(text, fmt.Appendf(nil, "%s %q", name, value))
	}
	h.sh(`cd "$1"; rm "open/$2"; printf %s "$4" >"open/$3"
		for link in conversations/*; do [ "$(readlink "$link")" != "../open/$2" ] || ln -sf "../open/$3" "$link"; done`,
		h.store.Folder(), s.Key, key, strings.ReplaceAll(string(text), recordedHome, h.path))
}

// prompt runs the hook that the release has written for a prompt, an hour after the recording.
func (h oldHome) prompt(conversation, folder, role string) string {
	h.Helper()
	var settings struct {
		Hooks map[string][]struct{ Hooks []struct{ Command string } }
	}
	if err := json.Unmarshal([]byte(h.sh("cat .claude/settings.json")), &settings); err != nil {
		h.Fatal(err)
	}
	input := fmt.Sprintf(`{"hook_event_name":"UserPromptSubmit","session_id":%q,"cwd":%q,"prompt":"Go on."}`, conversation, folder)
	line := settings.Hooks["UserPromptSubmit"][0].Hooks[0].Command
	return h.sh(`printf %s "$2" | CLAUDE_PROJECT_DIR=$3 TUNDISH_AS=$4 sh -c "$1 --now 1800003600"`, line, input, folder, role)
}

// delivered fails unless a text has each of some parts once, and no other mail of the recording.
func (h oldHome) delivered(text string, parts ...string) {
	h.Helper()
	got := regexp.MustCompile(`(old|unread) (message|news) for \w+`).FindAllString(text, -1)
	if slices.Sort(got); !slices.Equal(got, parts) {
		h.Errorf("want %q in\n%s", parts, text)
	}
}

// Rules: STO-6.7, SES-4.2, SES-9.5
func TestUpgradeKeepsAnOpenSessionsNameRoutesAndMail(t *testing.T) {
	for _, c := range []struct{ folder, role, name string }{{"app", "", "app.claude"}, {"blog", "fixer", "fixer"}} {
		t.Run(c.name, func(t *testing.T) {
			eachOldHome(t, func(h oldHome) {
				folder := h.clone(c.folder)
				h.adopt(c.folder)
				before := h.store.ByConversation("claude-code", c.folder)

				text := h.prompt(c.folder, folder, c.role)
				if h.delivered(text, "unread message for "+c.folder, "unread news for "+c.folder); strings.Contains(text, "You are") {
					h.Errorf("the session is greeted again: %s", text)
				}
				h.delivered(h.prompt(c.folder, folder, c.role))
				s := h.store.ByConversation("claude-code", c.folder)
				if s == nil || s.Name != c.name || len(s.BranchSubscriptions) != 1 || !slices.Equal(s.BranchSubscriptions, before.BranchSubscriptions) {
					h.Errorf("the record was\n%+v\nand is\n%+v", before, s)
				}
			})
		})
	}
}

// The name belongs to the recorded path and the user's id. The path need not exist.
// Rules: STO-6.7, SES-4.2, SES-4.3
func TestUpgradeKeepsAClosedSessionsNameAndMessages(t *testing.T) {
	eachOldHome(t, func(h oldHome) {
		text := h.prompt("next", recordedHome+"/docs", "")
		if h.delivered(text, "unread message for docs"); !strings.Contains(text, "You are docs.claude in") {
			h.Errorf("the session has another name: %s", text)
		}
	})
}

// Rules: STO-6.7, SES-9.6
func TestUpgradeKeepsAClosedSessionsNewsForTheNext(t *testing.T) {
	eachOldHome(t, func(h oldHome) {
		h.delivered(h.prompt("next", h.clone("docs"), ""), "unread news for docs")
	})
}

// Rules: STO-6.7
func TestUpgradeKeepsHistoryPausesWorkAndClosedPushes(t *testing.T) {
	eachOldHome(t, func(h oldHome) {
		shop := h.store.ClosedAs("shop.claude")
		if shop == nil { // releases before 0.3.0 stored none of these
			return
		}
		if log := h.sh(`tundish --db "$1" log --since 2026-12-01T00:00:00Z shop.claude`, h.path+recordedDatabase); !strings.Contains(log, "to topic of me/shop") {
			h.Errorf("the history lacks the push:\n%s", log)
		}
		if pauses := h.store.Pauses(); len(pauses) != 1 || pauses[0].Agent != shop.Name || pauses[0].Until.IsZero() {
			h.Errorf("the pauses are %+v", pauses)
		}
		if work := h.store.Work(shop); !slices.Equal(work.Worktrees(), []string{recordedHome + "/shop"}) {
			h.Errorf("the journal is %+v", work)
		}
		pushes := h.store.ClosedPushes()
		if len(pushes) != 1 || pushes[0].Upstream != shop.Upstream || pushes[0].Conversation != "shop" || !pushes.AnyWatching() {
			h.Errorf("the closed pushes are %+v", pushes)
		}
	})
}

// Rules: STO-6.7
func TestUpgradeKeepsTheOpenPullRequestOfAClosedSession(t *testing.T) {
	eachOldHome(t, func(h oldHome) {
		if !h.isAtLeast("0.4.0") { // earlier releases stored none
			return
		}
		pushes := h.store.ClosedPushes()
		if len(pushes) != 1 || !pushes[0].HasOpenPull {
			h.Fatalf("the closed pushes are %+v", pushes)
		}
		branches := h.sh(`tundish --db "$1" --now "$2" status --all --jq 'select(.kind == "branch")'`, h.path+recordedDatabase, strconv.FormatInt(pushes[0].PolledAt, 10))
		for _, want := range []string{"me/shop/pull/7", `"passed"`} {
			if !strings.Contains(branches, want) {
				h.Errorf("status lacks %s:\n%s", want, branches)
			}
		}
	})
}

// Rules: STO-6.7
func TestUpgradeKeepsLastWordsAndWhatIsSetAside(t *testing.T) {
	eachOldHome(t, func(h oldHome) {
		if !h.isAtLeast("0.5.0") { // earlier releases stored none
			return
		}
		if words := h.store.LastWords(h.store.ClosedAs("shop.claude")); words.Text != "Shall I add a checkout too?" {
			h.Errorf("the last words are %+v", words)
		}
		polledAt := strconv.FormatInt(h.store.ClosedPushes()[0].PolledAt, 10)
		isAside := h.sh(`tundish --db "$1" --now "$2" status --all --jq 'select(.kind == "branch").set_aside' 2>/dev/null`, h.path+recordedDatabase, polledAt)
		if isAside != "true\n" {
			h.Errorf("set_aside is %q", isAside)
		}
	})
}

// Rules: STO-6.7
func TestUpgradeKeepsTheWorkThatTheUserHasGiven(t *testing.T) {
	eachOldHome(t, func(h oldHome) {
		if !h.isAtLeast("0.6.0") { // earlier releases stored none
			return
		}
		if task := h.store.Task(h.store.ByConversation("claude-code", "app")); task.GivenAt == 0 || task.GivenAt > h.store.UserAt() {
			h.Errorf("the task is %+v, and the user last gave work at %d", task, h.store.UserAt())
		}
	})
}

// Rules: STO-6.7
func TestUpgradeKeepsTheJobThatASessionHolds(t *testing.T) {
	eachOldHome(t, func(h oldHome) {
		if !h.isAtLeast("0.7.0") { // earlier releases stored none
			return
		}
		folder := h.clone("farm")
		h.sh("rm .config/tundish/sources.yml") // its run would outlive the test
		h.adopt("farm")
		held := h.store.Worker(h.store.ByConversation("claude-code", "farm")).Held
		if len(held) != 1 || held[0].Subscription != "night" {
			h.Fatalf("the session holds %+v", held)
		}
		if text := h.prompt("farm", folder, ""); strings.Contains(text, "sow the wheat") {
			h.Errorf("the session gets a second job: %s", text)
		}
		h.sh(`tundish --db "$1" --now 1800003600 ack --as farm.claude "$2"`, h.path+recordedDatabase, strconv.FormatInt(held[0].Item, 10))
		if text := h.prompt("farm", folder, ""); !strings.Contains(text, "sow the wheat") {
			h.Errorf("the next job does not follow the ack: %s", text)
		}
	})
}

// Rules: STO-6.7
func TestUpgradeKeepsWhatASourceHasSent(t *testing.T) {
	eachOldHome(t, func(h oldHome) {
		if !h.isAtLeast("0.7.0") { // earlier releases had no sources
			return
		}
		mail := h.sh(`printf '"%s issue"\n' first second >issues.json
			printf 'format: 1\ndatabase: %s\n' "$1" >.config/tundish/config.yml
			set -- --config "$HOME/.config/tundish/config.yml" --now 1800000060
			tundish "$@" sources run issues >/dev/null
			tundish "$@" list mail:farm.claude`, h.path+recordedDatabase)
		if strings.Count(mail, "first issue") != 1 || strings.Count(mail, "second issue") != 1 {
			h.Errorf("want each issue once in\n%s", mail)
		}
	})
}
