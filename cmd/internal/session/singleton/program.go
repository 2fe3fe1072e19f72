package singleton

import (
	"runtime/debug"
	"strconv"
	"time"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
)

// committed is the Unix second of the source's commit. The Makefile sets it.
var committed string //nolint:gochecknoglobals // the linker can only set a variable

// thisProgram identifies the build of the running program.
func thisProgram(release string) rules.Program {
	if seconds, err := strconv.ParseInt(committed, 10, 64); err == nil {
		return rules.Program{Release: release, Committed: seconds}
	}
	info, _ := debug.ReadBuildInfo()
	return rules.Program{Release: release, Committed: commitTime(info)}
}

// commitTime returns the Unix second of the source's commit as go install has recorded it, or 0. A
// build from a clone has it as a setting. A build of an untagged commit has it in the version, as
// in v0.2.1-0.20261226120000-1d0d1505abcd.
func commitTime(info *debug.BuildInfo) int64 {
	if info == nil {
		return 0
	}
	for _, setting := range info.Settings {
		if at, err := time.Parse(time.RFC3339, setting.Value); setting.Key == "vcs.time" && err == nil {
			return at.Unix()
		}
	}
	const layout, hash = "20060102150405", len("-1d0d1505abcd")
	if start := len(info.Main.Version) - hash - len(layout); start > 0 {
		if at, err := time.Parse(layout, info.Main.Version[start:start+len(layout)]); err == nil {
			return at.Unix()
		}
	}
	return 0
}
