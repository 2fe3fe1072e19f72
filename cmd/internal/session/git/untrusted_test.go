//go:build unix

package git

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
)

// trapped is a partial clone in which every setting that can name a program names one that leaves a
// trace. Its HEAD and its branch topic point to a commit that it lacks. The list follows the pages
// git-config(1), githooks(5) and gitattributes(5).
const trapped = `
printf '#!/bin/sh\necho "$0 $*" >>"$HOME/ran"\nexit 1\n' >leave-trace && chmod +x leave-trace
git init -qb main $FORMAT app && cd app && git -c user.name=a -c user.email=a@example.test commit -q --allow-empty -m one
git update-ref refs/heads/topic HEAD && rm -rf .git/objects/??
git remote add -t main origin git@example.test:me/app.git
git remote add helper "ext::leave-trace" && git remote add folder "$HOME/app"
for remote in origin helper folder; do
	git config remote.$remote.promisor true
	git config remote.$remote.uploadpack "leave-trace" && git config remote.$remote.receivepack "leave-trace"
done
mkdir hooks && for hook in reference-transaction post-index-change pre-auto-gc post-checkout; do ln -s ../../leave-trace hooks/$hook; done
echo '* filter=x diff=x merge=x' >.gitattributes
for key in core.sshCommand core.gitProxy core.askPass core.editor core.pager core.fsmonitor core.alternateRefsCommand \
	credential.helper diff.external diff.x.command diff.x.textconv filter.x.clean filter.x.smudge filter.x.process merge.x.driver \
	gpg.program gpg.ssh.program gpg.ssh.defaultKeyCommand gc.recentObjectsHook sequence.editor uploadpack.packObjectsHook \
	hook.x.command pager.config pager.remote pager.rev-parse pager.symbolic-ref; do
	settings="$settings $key"
done
for key in $settings; do git config -f .git/traps $key "leave-trace"; done
for command in config remote rev-parse symbolic-ref; do git config -f .git/traps alias.$command "!leave-trace"; done
printf '[core]\nhooksPath = hooks\n[hook "x"]\nevent = reference-transaction\n[log]\nshowSignature\n[protocol]\nallow = always\n' >>.git/traps
git config include.path traps`

func inNewHome(t *testing.T, script string) (home string, err error) {
	t.Helper()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	home = Resolve(t.TempDir())
	t.Setenv("HOME", home)
	t.Setenv("PATH", home+string(os.PathListSeparator)+os.Getenv("PATH")) // leave-trace needs no path, which may have spaces
	t.Setenv("GIT_CONFIG_GLOBAL", filepath.Join(home, ".gitconfig"))
	cmd := exec.CommandContext(t.Context(), "sh", "-ec", script)
	cmd.Dir = home
	out, err := cmd.CombinedOutput()
	t.Logf("%s", out)
	return home, err
}

// askEverything calls each function of this package that starts git or reads its files.
func askEverything(ctx context.Context, worktree string) (answers int) {
	if branch, _ := UpstreamOf(ctx, searchpath.Lookup{}, worktree); branch.Repo != "" {
		answers++
	}
	if head, _ := HeadOf(ctx, searchpath.Lookup{}, worktree); head.Commit != "" {
		answers++
	}
	for _, remote := range []string{"origin", "helper", "folder"} {
		pushes, _ := Unlogged(ctx, searchpath.Lookup{}, worktree, []string{remote, "topic", "topic~1:a", "topic^{tree}:b", "HEAD^:c", ":/one:d", "x-g1234567"})
		for _, push := range pushes {
			_, _ = Remotes{}.Upstream(ctx, searchpath.Lookup{}, worktree, push)
			answers++
		}
	}
	KnowsCommit(ctx, searchpath.Lookup{}, worktree, "topic", "1212121212121212121212121212121212121212")
	PushedFrom(ctx, searchpath.Lookup{}, worktree, time.Time{})
	Repository(commonFolder(worktree)).RemotesChanged()
	Repository(commonFolder(worktree)).PushesOf([]string{"main"}, time.Time{})
	return answers
}

// Rules: SES-9.13
func TestNoSettingOfARepositoryStartsAProgram(t *testing.T) {
	for name, format := range map[string]string{"files": "", "reftable": "--ref-format=reftable"} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("FORMAT", format)
			if _, err := inNewHome(t, "git init -q $FORMAT"); err != nil && format != "" {
				return // reftables came with git 2.45
			}
			home, err := inNewHome(t, trapped)
			if err != nil {
				t.Fatal(err)
			}
			worktree := filepath.Join(home, "app")
			if answers := askEverything(t.Context(), worktree); answers < 4 {
				t.Errorf("git has answered only %d times", answers)
			}
			_, _ = run(t.Context(), searchpath.Lookup{}, worktree, "cat-file", "-t", "topic") // even a question about an object is safe
			if ran, err := os.ReadFile(filepath.Join(home, "ran")); err == nil {
				t.Fatalf("git has started:\n%s", ran)
			}

			_ = exec.CommandContext(t.Context(), "git", "-C", worktree, "cat-file", "-t", "topic").Run()
			if _, err := os.Stat(filepath.Join(home, "ran")); err != nil {
				t.Error("the repository has no working trap: plain git starts nothing either")
			}
		})
	}
}

// Rules: SES-9.13
func TestNamedPipesInARepositoryStopNoReader(t *testing.T) {
	for _, path := range []string{"HEAD", "commondir", "config", "packed-refs", "logs/HEAD", "logs/refs/remotes", "logs/refs/remotes/origin/main", "refs/remotes"} {
		home, err := inNewHome(t, "git init -q && mkdir -p .git/logs/refs/remotes/origin && rm -rf .git/"+path)
		if err == nil {
			err = syscall.Mkfifo(filepath.Join(home, ".git", path), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond) // git itself may wait for a pipe
		answers := askEverything(ctx, home)
		if cancel(); answers != 0 {
			t.Errorf("with a pipe at %s, an empty repository has given %d answers", path, answers)
		}
	}
}
