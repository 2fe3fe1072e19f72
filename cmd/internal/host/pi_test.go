package host

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func TestAPushInPiIsFoundAmongTheCallsOfATurn(t *testing.T) {
	recorded, err := os.ReadFile("testdata/input/pi/turn_end/main.json")
	if err != nil {
		t.Fatal(err)
	}
	in := Read(strings.NewReader(strings.Replace(string(recorded), "tundish agents", "git push", 1)))
	if !slices.Equal(in.GitCommands, []string{"git push"}) {
		t.Errorf("the commands are %q", in.GitCommands)
	}
}

// Rules: SES-6.1
func TestOnlyTheTerminalInterfaceOfPiIsAttended(t *testing.T) {
	for mode, want := range map[string]Mode{"tui": Attended, "print": Headless, "json": Headless, "rpc": Headless, "": Unstated} {
		environment := map[string]string{"TUNDISH_PI_MODE": mode}
		if got := Pi().ModeOf(func(name string) string { return environment[name] }); got != want {
			t.Errorf("the mode %q counts as %v, not %v", mode, got, want)
		}
	}
}
