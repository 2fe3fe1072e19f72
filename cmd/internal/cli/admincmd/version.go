package admincmd

import (
	"crypto/sha256"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/cmd/internal/cli"
)

// Version returns the command tundish version.
func Version(env *cli.Env) *cobra.Command {
	cmd := cli.ReadOnly(&cobra.Command{
		Use:     "version",
		Short:   "Print the version, database driver and SQLite version",
		Example: "  tundish version\n  tundish version --json",
		Args:    cli.Operands(),
		RunE: func(*cobra.Command, []string) error {
			sqlite := env.Driver.SQLite()
			if env.JSON {
				env.PrintJSON(versionJSON{env.Version, env.Driver.Name, sqlite, runtime.Version(), []string{}, currentBuildName()})
				return nil
			}
			env.Print("tundish %s\ndriver %s\nsqlite %s\ngo %s\nbuild %s\n", env.Version, env.Driver.Name, sqlite, runtime.Version(), currentBuildName())
			return nil
		},
	})
	cmd.Flags().BoolVar(&env.JSON, "json", false, "print the result as JSON")
	return cmd
}

type versionJSON struct {
	Version string `json:"version"`
	Driver  string `json:"driver"`
	SQLite  string `json:"sqlite"`
	Go      string `json:"go"`
	// Patched is always empty, because no module is patched. Scripts may still read the field.
	Patched []string `json:"patched"`
	Build   string   `json:"build"`
}

// commit is the git commit of the source. The Makefile sets it if the working tree is clean.
var commit string //nolint:gochecknoglobals // the linker can only set a variable

func currentBuildName() string {
	module := ""
	if info, ok := debug.ReadBuildInfo(); ok {
		module = info.Main.Version
	}
	program, _ := os.Executable() // after an error, buildName fails to read the empty path
	return buildName(commit, module, program)
}

// buildName returns a name that distinguishes a build from others with the same version. It is the
// commit, or else the module's version, or else the checksum of the program's file.
func buildName(commit, module, program string) string {
	if commit != "" {
		return commit
	}
	if strings.HasPrefix(module, "v") && !strings.HasSuffix(module, "+dirty") {
		return module
	}
	data, err := os.ReadFile(program)
	if err != nil {
		return "unknown"
	}
	return fmt.Sprintf("sha256:%.6x", sha256.Sum256(data))
}
