package main_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/tundish-go/tundish/internal/test/short"
)

// killingGit counts its calls, and kills the runner before or after the one that KILL_AT names. That number leaves out
// the questions about the set-up, because a kill at one of them is the same as a kill at the next call.
const killingGit = `#!/bin/sh
echo >>"$TOP/calls"
case "$* " in *" version "* | *" rev-parse "* | *" var "* | *" config "* | *" check-attr "*) exec "$REAL_GIT" "$@" ;; esac
echo >>"$TOP/moments"
call=$(wc -l <"$TOP/moments")
[ "before $call" != "$KILL_AT" ] || { kill -9 $PPID; exit 1; }
"$REAL_GIT" "$@"
code=$?
[ "after $call" != "$KILL_AT" ] || kill -9 $PPID
exit $code
`

// gitShop is a repository in which a runner commits. The user has an ignored file in it, an untracked database, and a
// checklist that was edited after it was staged. Each task is a shell command.
type gitShop struct {
	jobQueue
	env []string
}

func newGitShop(t *testing.T, tasks ...string) gitShop {
	realGit, err := exec.LookPath("git")
	if err != nil {
		t.Skip("git is not installed")
	}
	s := gitShop{jobQueue: jobQueue{front{T: t, b: builds[0], dir: t.TempDir()}}}
	s.env = []string{"TOP=" + s.dir, "REAL_GIT=" + realGit, "TUNDISH=" + s.b.path, "HOME=" + s.dir, "GIT_CONFIG_GLOBAL=" + filepath.Join(s.dir, ".gitconfig")}
	s.write("bin/git", killingGit)
	s.write(".gitconfig", "[user]\nname = dev\nemail = dev@example.com\n")
	s.write("shop/.gitignore", ".env\n")
	s.write("shop/.env", "secret\n")
	s.write("shop/cart", "empty\n")
	s.sh(`git init -qb night && git add . && git commit -qm Start && echo '- [x] staged' >TODO.md && git add TODO.md
		"$TUNDISH" --db t.db work night --file TODO.md -- true
		"$TUNDISH" --db t.db subscribe night --as worker --lease 3s --max-attempts 2`)
	s.write("shop/TODO.md", "- [ ] "+strings.Join(tasks, "\n- [ ] ")+"\n")
	return s
}

func (s gitShop) write(name, text string) {
	path := filepath.Join(s.dir, name)
	os.MkdirAll(filepath.Dir(path), 0o700)
	if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
		s.Fatal(err)
	}
}

func (s gitShop) shell(script string) *exec.Cmd {
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir = filepath.Join(s.dir, "shop")
	cmd.Env = append(append(os.Environ(), s.b.env...), s.env...)
	return cmd
}

func (s gitShop) sh(script string) string {
	s.Helper()
	output, err := s.shell(script).CombinedOutput()
	if err != nil {
		s.Fatalf("%s: %v\n%s\n%s", script, err, output, s.read("log"))
	}
	return strings.TrimSpace(string(output))
}

func (s gitShop) startRunner(killAt string) *exec.Cmd {
	return s.launch(s.shell(`export KILL_AT='` + killAt + `' PATH="$TOP/bin:$PATH"
		exec "$TUNDISH" --db t.db work night --file TODO.md --commit --check '! test -e broken' -- sh -c 'head -n 1 | sh' >>../log 2>&1`))
}

func (s gitShop) wantUsersFiles(checklist string) {
	s.Helper()
	if got := s.sh("cat .env; git show :TODO.md; cat TODO.md; ls t.db"); got != "secret\n- [x] staged\n"+checklist+"\nt.db" {
		s.Errorf("the user's files are now:\n%s", got)
	}
	if names := s.sh("git log --all --format= --name-only -- .env TODO.md 't.db*'"); names != "" {
		s.Errorf("git has got these:\n%s", names)
	}
}

// fillFragileFiles gives a notebook the results and a script the line ends that git does not store.
const fillFragileFiles = `grep -q RESULT notebook || echo 'out RESULT' >>notebook
	awk '{ sub(/\r$/, ""); printf "%s\r\n", $0 }' run.bat >../run.bat; cp ../run.bat .; git add notebook run.bat`

// addFragileFiles adds those, and a folder with a secret that only the given file tells git to ignore.
func (s gitShop) addFragileFiles(ignoreFile string) {
	s.write("shop/.gitattributes", "notebook filter=strip\nrun.bat text=auto\n")
	s.write("shop/notebook", "cell\n")
	s.write("shop/run.bat", "SCRIPT\n")
	s.write("shop/backend/app", "import backend\n")
	s.write("shop/backend/local.key", "secret of the backend\n")
	rule := map[string]string{".gitignore": "/backend/local.key", "backend/.gitignore": "local.key"}[ignoreFile]
	s.sh(`git config filter.strip.clean 'sed /^out/d'; echo ` + rule + ` >>` + ignoreFile + `; ` + fillFragileFiles + `
		git add .gitignore .gitattributes backend; git commit -q --amend --no-edit -- . ':!TODO.md'`)
}

// wantFragileFiles demands that their bytes are in the folder or in a place that the log names, and that no commit has
// those of an ignored file.
func (s gitShop) wantFragileFiles() {
	s.Helper()
	for _, content := range []string{"out RESULT", "SCRIPT\r", "secret of the"} {
		files := strings.Fields(s.sh("grep -rlF --exclude-dir=objects --exclude-dir=logs --exclude='t.db*' '" + content + "' . || true"))
		isFindable := func(file string) bool {
			return !strings.HasPrefix(file, "./.git/") || strings.HasPrefix(file, "./.git/tundish-undone/") && strings.Contains(s.read("log"), ".git/tundish-undone")
		}
		if !slices.ContainsFunc(files, isFindable) {
			s.Errorf("%q is only in %q:\n%s", content, files, s.read("log"))
		}
	}
	if found := s.sh("git grep -l -e secret -e OUTPUT $(git rev-list --all --reflog) || true"); found != "" {
		s.Errorf("these have the content of an ignored file:\n%s", found)
	}
}

// randomTasks returns two tasks that pass the check and one that fails it. Each notes in ../written which file it has
// made.
func randomTasks(random *rand.Rand) (tasks []string) {
	for _, name := range []string{"one", "two", "broken"} {
		steps := []string{fmt.Sprintf("echo %[1]s >%[1]s; echo %[1]s >>../written", name)}
		for _, step := range []string{`"$REAL_GIT" add ` + name, "echo " + name + " >>cart", "echo cell >>notebook"} {
			if random.IntN(2) == 0 {
				steps = append(steps, step)
			}
		}
		if name == "broken" {
			steps = append(steps,
				`echo dist >.gitignore; mkdir -p dist; echo OUTPUT >dist/app; "$REAL_GIT" add -f .env dist`,
				`echo cell >>notebook; printf 'more\r\n' >>run.bat`,
				`[ -d server ] || { mv backend server; sed -i s/backend/server/ server/*; }`)
		}
		tasks = append(tasks, strings.Join(steps, "; "))
	}
	random.Shuffle(len(tasks), func(i, j int) { tasks[i], tasks[j] = tasks[j], tasks[i] })
	return tasks
}

// Rules: WORK-8.1, WORK-8.5, WORK-8.7, WORK-8.11, WORK-8.13
func TestKillAtAnyCallOfGitLosesNoFileAndRepeatsNoCommit(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	for seed, moment := range []string{"before", "after"} {
		t.Run(moment, func(t *testing.T) {
			t.Parallel()
			tasks := randomTasks(rand.New(rand.NewPCG(uint64(seed), 0)))
			newShop := func() gitShop {
				s := newGitShop(t, tasks...)
				s.addFragileFiles([]string{".gitignore", "backend/.gitignore"}[seed])
				return s
			}
			call := 1
			for killAndGoOn(newShop(), fmt.Sprint(moment, " ", call)) {
				if t.Failed() {
					t.Fatalf("the kill came %s call %d, with the tasks %q", moment, call, tasks)
				}
				call++
			}
			if t.Logf("%d calls", call-1); call < 40 {
				t.Errorf("the runner was killed only %d times", call-1)
			}
		})
	}
}

// killAndGoOn kills a runner, and finishes its list as a user would. It returns false if the runner has ended first.
func killAndGoOn(s gitShop, killAt string) (wasKilled bool) {
	checklist := s.read("shop/TODO.md")
	runner := s.startRunner(killAt)
	runner.Wait()
	wasKilled = runner.ProcessState.ExitCode() == -1

	s.wantUsersFiles(checklist)
	for name := range strings.FieldsSeq(s.read("written")) {
		if s.read("shop/"+name) != name && s.sh("git log --branches --format=%h -- "+name) == "" {
			s.Errorf("the file %s is neither in the folder nor on a branch", name)
		}
	}

	s.sh(`for job in $("$TUNDISH" --db t.db list night --jq 'select(.deliveries[0].state == "running").id'); do
		"$TUNDISH" --db t.db nack $job --as worker || [ $? = 2 ]; done`) // this saves waiting for the lease, unless that has just ended
	if s.sh("git status --porcelain -- . ':!TODO.md' ':!t.db*'") != "" {
		s.wantExit(s.startRunner(""), 2)
		s.wantFragileFiles()
		s.sh(`[ ! -e server/local.key ] || { mkdir -p backend; mv server/local.key backend; }
			git reset -q -- . ':!TODO.md'; rm -rf one two broken dist server; git checkout -q -- . ':!TODO.md'; ` + fillFragileFiles)
	}
	s.wantExit(s.startRunner(""), 1)

	s.wantUsersFiles(checklist)
	s.wantFragileFiles()
	const wantBranch = "Start one two .gitattributes .gitignore backend cart notebook one run.bat two"
	if got := s.sh("{ git log --format=%s | cut -d' ' -f2 | sort; git ls-tree --name-only HEAD; } | xargs"); got != wantBranch {
		s.Errorf("the branch has these commits and files:\n%s", got)
	}
	if got := s.sh(`"$TUNDISH" --db t.db list night --jq '.deliveries[0].state' | sort | uniq -c | xargs`); got != "1 dead 2 done" {
		s.Errorf("the jobs are:\n%s\n%s", got, s.read("log"))
	}
	return wasKilled
}

// Rules: WORK-8.5, WORK-8.6
func TestInterruptedJobLeavesItsWorkOnABranchAndGoesFirstAgain(t *testing.T) {
	t.Parallel()
	s := newGitShop(t, `echo $TUNDISH_ATTEMPT >one; [ -e ../events ] || { touch half; echo ready >../events; sleep 600; }`, "touch two")
	runner := s.startRunner("")
	s.await("events", "ready")
	runner.Process.Signal(syscall.SIGTERM)
	s.wantExit(runner, 143)
	if got := s.sh(`git ls-tree --name-only $(git branch --list 'unfinished/*') half one; ls half one 2>/dev/null || true`); got != "half\none" {
		t.Errorf("the branch and the folder have:\n%s", got)
	}

	s.wantExit(s.startRunner(""), 0)
	if got := s.sh("git log -2 --format= --name-only; cat one"); got != "two\none\n1" {
		t.Errorf("the commits and the attempt are:\n%s", got)
	}
}

// Rules: WORK-8.5, WORK-8.19
func TestInterruptionAfterACrashLeavesTheWorkOnABranch(t *testing.T) {
	t.Parallel()
	s := newGitShop(t, "touch half; exit 1")
	s.sh(`"$TUNDISH" --db t.db subscribe night --as worker --lease 10m`)
	runner := s.startRunner("")
	s.await("log", "it starts again in")
	if got := s.sh("ls half; git branch --list 'unfinished/*'"); got != "half" {
		t.Errorf("during the wait, the folder and the branches have:\n%s", got)
	}

	runner.Process.Signal(syscall.SIGTERM)
	s.wantExit(runner, 143)
	if got := s.sh(`git ls-tree --name-only $(git branch --list 'unfinished/*') half; ls half 2>/dev/null || true`); got != "half" {
		t.Errorf("the branch and the folder have:\n%s", got)
	}
}

// Rules: WORK-8.7, WORK-8.9
func TestStoppedHookTakesNoEditOfTheChecklistWithIt(t *testing.T) {
	t.Parallel()
	s := newGitShop(t, "touch one")
	s.sh("git commit -qm Checklist")
	checklist := s.read("shop/TODO.md")
	s.write("shop/.git/hooks/pre-commit", "#!/bin/sh\ngit checkout -- .\necho ready >../events\nsleep 600\n") // as pre-commit begins
	runner := s.startRunner("")
	s.await("events", "ready")
	runner.Process.Signal(syscall.SIGTERM)
	s.wantExit(runner, 143)

	if got := s.read("shop/TODO.md"); got != checklist {
		t.Errorf("the checklist is now:\n%s", got)
	}
	if got := s.sh("git ls-files -v TODO.md"); got != "H TODO.md" {
		t.Errorf("the user's index has %q", got)
	}
}

// Rules: WORK-8.8
func TestRunnerWaitsForALockedIndexButNotForever(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	s := newGitShop(t, "touch one .git/index.lock", "touch two .git/index.lock")
	s.write("bin/git", `#!/bin/sh
"$REAL_GIT" "$@" && exit
code=$?
[ -e two ] || rm -f .git/index.lock # the first lock is gone once it has made git fail
exit $code
`)
	s.wantExit(s.startRunner(""), 1)

	s.await("log", "job 1 is done")
	s.await("log", "the work of job 2 stays in the folder, because git update-index has failed")
}

// Rules: WORK-8.8
func TestEditBetweenJobsStopsTheRunner(t *testing.T) {
	t.Parallel()
	s := newGitShop(t, `touch one; "$TUNDISH" --db t.db pause --subscription night`, "touch two")
	runner := s.startRunner("")
	s.await("log", "job 1 is done")
	s.sh(`echo mine >cart; "$TUNDISH" --db t.db pause --subscription night --lift`)
	s.wantExit(runner, 2)

	s.await("log", `job 2 cannot begin, because these changes are not committed: "cart"`)
	if got := s.sh("cat cart; git branch --format='%(refname:short)'"); got != "mine\nnight" {
		t.Errorf("the file and the branches are:\n%s", got)
	}
}

// Rules: WORK-8.13
func TestFilesReturnIfGitCannotRestoreTheFolder(t *testing.T) {
	t.Parallel()
	s := newGitShop(t, "echo full >cart; touch broken")
	s.write("bin/git", `#!/bin/sh
case $* in *read-tree*) echo the disk is full >&2; exit 128 ;; esac
exec "$REAL_GIT" "$@"
`)
	s.wantExit(s.startRunner(""), 1)

	s.await("log", "stays in the folder, because git read-tree has failed: the disk is full")
	if got := s.sh("cat cart; ls broken; ls .git | grep undone || true"); got != "full\nbroken" {
		t.Errorf("the folder has:\n%s", got)
	}
}

// The stand-in only gives its version. So the hook is tried as with a git that lacks the command for that.
// Rules: WORK-8.12, WORK-8.17
func TestOldGitIsRefusedOrServed(t *testing.T) {
	t.Parallel()
	s := newGitShop(t, "touch one")
	s.write("shop/.git/hooks/commit-msg", "#!/bin/sh\necho \"no type in $(head -n 1 $1)\"\nexit 1\n")
	for version, want := range map[string]string{"2.21.0": "needs git 2.22 or newer, but this is 2.21", "2.34.1": "no type in touch one"} {
		s.write("bin/git", `#!/bin/sh
case $* in *" version") echo git version `+version+`; exit ;; *" hook run "*) exit 1 ;; esac
exec "$REAL_GIT" "$@"
`)
		s.wantExit(s.startRunner(""), 2)
		s.await("log", want)
	}
}

// One of the calls is needed only because the checklist is staged.
// Rules: WORK-8.2
func TestJobThatSucceedsCallsGitThirteenTimes(t *testing.T) {
	t.Parallel()
	const task = `touch $TUNDISH_ITEM; wc -l <../calls >>../counts # `
	s := newGitShop(t, task+"one", task+"two")
	s.wantExit(s.startRunner(""), 0)

	if got := s.sh("echo $(($(tail -n 1 ../counts) - $(head -n 1 ../counts)))"); got != "13" {
		t.Errorf("got %s calls", got)
	}
}

// Husky installs both hooks, and their trials count as the job's calls.
// Rules: WORK-8.2, WORK-8.10, WORK-8.12
func TestJobWhoseAgentCommitsUnderHooksCallsGitFifteenTimes(t *testing.T) {
	t.Parallel()
	const count = `wc -l <../calls >>../counts`
	const task = `touch $TUNDISH_ITEM; "$REAL_GIT" add $TUNDISH_ITEM; "$REAL_GIT" commit -qnm Mine $TUNDISH_ITEM; ` + count + ` # `
	s := newGitShop(t, task+"one", task+"two")
	s.write("shop/.git/hooks/prepare-commit-msg", "#!/bin/sh\n")
	s.write("shop/.git/hooks/commit-msg", "#!/bin/sh\n"+count+"\n")
	s.wantExit(s.startRunner(""), 0)

	if got := s.sh(`set -- $(cat ../counts); echo $(($2 - $1)) for the trial and $(($4 - $3)) for the job`); got != "2 for the trial and 13 for the job" {
		t.Errorf("got these calls: %s", got)
	}
	if names := s.sh("git log --format= --name-only -- TODO.md 't.db*'; git diff --name-only HEAD^ HEAD"); names != "" {
		t.Errorf("the runner has committed these:\n%s", names)
	}
}
