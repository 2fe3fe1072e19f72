package isolated

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// With the argument "report", the binary prints what its tests would see.
func TestMain(m *testing.M) {
	if flag.Parse(); flag.Arg(0) != "report" {
		os.Exit(m.Run())
	}
	settings, _ := exec.Command("git", "config", "commit.gpgsign").CombinedOutput()
	fmt.Fprintf(os.Stdout, "short=%t\ngit=%s\n%s\n", testing.Short(), settings, strings.Join(os.Environ(), "\n"))
}

// startFromShell returns the report of a test binary that has these further variables and flags.
func startFromShell(t *testing.T, env []string, flags ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Args[0], append(flags, "report")...)
	cmd.Dir, cmd.Env = t.TempDir(), append(append(os.Environ(), doneVariable+"="), env...)
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}

func TestOnlyTheSettingsOfTestsAndOtherProgramsAreInherited(t *testing.T) {
	for name, want := range map[string]bool{
		"TUNDISH_AS": false, "TUNDISH_DB": false, "GIT_DIR": false, "PGHOST": false, "CLAUDECODE": false, "CODEX_HOME": false, "GH_TOKEN": false,
		"TUNDISH_BUILDS": true, "TUNDISH_MONKEY_SEED": true, "GOFLAGS": true, "PIP_INDEX_URL": true,
	} {
		if got := strings.Contains(startFromShell(t, []string{name + "=mine"}), name+"=mine"); got != want {
			t.Errorf("%s is inherited: %t", name, got)
		}
	}
}

func TestGitIgnoresTheContributorsSettings(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	home := t.TempDir()
	file := filepath.Join(home, ".gitconfig")
	if err := os.WriteFile(file, []byte("[commit]\ngpgsign = true\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(startFromShell(t, []string{"HOME=" + home, "GIT_CONFIG_GLOBAL=" + file}), "\ngit=\n") {
		t.Error("git would sign the commits of tests, or complains about its configuration")
	}
}

func TestLongTestsRunOnlyWhenAskedFor(t *testing.T) {
	for flags, wantShort := range map[string]bool{"": true, "-test.short=false": false, "-test.run=A": false, "-test.run=A -test.short": true} {
		if got := strings.HasPrefix(startFromShell(t, nil, strings.Fields(flags)...), "short=true"); got != wantShort {
			t.Errorf("with %q, -short is %t", flags, got)
		}
	}
}

func TestABinaryThatATestStartsKeepsWhatItIsGiven(t *testing.T) {
	report := startFromShell(t, []string{doneVariable + "=1", "TUNDISH_AS=ann"})
	if !strings.HasPrefix(report, "short=false") || !strings.Contains(report, "TUNDISH_AS=ann") {
		t.Error("its flags or variables were changed")
	}
}
