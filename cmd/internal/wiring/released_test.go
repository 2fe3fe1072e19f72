package wiring

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Each command and flag in api/cli.txt still exists, the hidden ones too.
func TestReleasedCommandsAndFlagsStillExist(t *testing.T) {
	var have []string
	add := func(cmd *cobra.Command) {
		have = append(have, cmd.CommandPath())
		cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
			have = append(have, cmd.CommandPath()+" --"+flag.Name)
			if flag.Shorthand != "" {
				have = append(have, cmd.CommandPath()+" -"+flag.Shorthand)
			}
		})
	}
	root := tree("nothing")
	add(root)
	each(root, add)

	released, err := os.ReadFile("../../../api/cli.txt")
	if err != nil {
		t.Fatal(err)
	}
	for name := range strings.SplitSeq(strings.TrimSpace(string(released)), "\n") {
		if !slices.Contains(have, name) {
			t.Errorf("the last release has %q, which is gone", name)
		}
	}
}
