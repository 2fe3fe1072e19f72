package settings

import (
	"context"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/child"
)

// versionRange describes the versions of a host that tundish works with. The zero value accepts all.
type versionRange struct {
	needs []need // the newest first

	// folderVariable moves the folder in which the host leaves files even if it only prints its
	// version. It may be empty.
	folderVariable string
}

// need is something that tundish needs of a host.
type need struct {
	since     string // the first version that has it
	lostIn    string // the earlier version from which it was missing; empty if all before since lack it
	without   string // what happens in earlier versions
	forWaking bool   // it matters only if mail wakes sessions

	// preventsHarm is true if earlier versions lose mail, settings or a working plugin once they have the hooks.
	preventsHarm bool
}

func (n need) isMissingFrom(version string) bool {
	return isOlder(version, n.since) && !isOlder(version, n.lostIn)
}

// CheckVersion returns what keeps the host on the PATH from running the hooks that the reports describe
// (SETUP-6.7). It reports nothing if the host's program is missing, or does not name its version in
// time. Unlike Check, it starts that program.
func (s Settings) CheckVersion(ctx context.Context, reports ...Report) []Finding {
	if s.versions.needs == nil {
		return nil
	}
	version := s.installedVersion(ctx)
	found := s.versions.check(s.Title, version, slices.ContainsFunc(reports, func(r Report) bool { return r.Wakes }))

	if needsCompanion := s.companion != nil && !isOlder(version, s.companion.since); needsCompanion {
		for _, r := range reports {
			found = append(found, r.missingCompanion...)
		}
	}
	return found
}

// RefuseVersion returns an error if the hooks would do harm in the host on the PATH (SETUP-6.12). Like
// CheckVersion, it starts that program, and accepts one whose version it cannot read.
func (s Settings) RefuseVersion(ctx context.Context) error {
	vital := versionRange{needs: slices.DeleteFunc(slices.Clone(s.versions.needs), func(n need) bool { return !n.preventsHarm })}
	if len(vital.needs) == 0 {
		return nil
	}
	found := vital.check(s.Title, s.installedVersion(ctx), false)
	if len(found) == 0 {
		return nil
	}

	program, _ := exec.LookPath(s.Start) // it has just run
	remedy := found[0].Remedy + ", or remove " + program + " if you use a newer copy"
	return &domain.Error{Code: domain.IO, Text: found[0].What + "; init writes nothing for it", Remedy: remedy}
}

// installedVersion returns the version that the host's program prints, such as 1.2.3, or "".
func (s Settings) installedVersion(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	cmd := exec.CommandContext(ctx, s.Start, "--version")
	if variable := s.versions.folderVariable; variable != "" && cmd.Err == nil {
		if scratch, err := os.MkdirTemp("", "tundish-version-"); err == nil {
			defer func() { _ = os.RemoveAll(scratch) }() // it is in the temporary folder
			cmd.Env = append(os.Environ(), variable+"="+scratch)
		}
	}
	printed, err := child.Output(cmd, time.Second)
	if err != nil {
		return "" // a number in an error message may be the version of something else
	}
	return versionIn(string(printed), s.Title)
}

// versionIn returns the version in a host's output, or "". It prefers a line with the host's title, because a wrapper
// may print its own version first.
func versionIn(printed, title string) string {
	pattern := regexp.MustCompile(`\d+\.\d+\.\d+`)
	for line := range strings.Lines(printed) {
		if version := pattern.FindString(line); version != "" && strings.Contains(line, title) {
			return version
		}
	}
	return pattern.FindString(printed)
}

// check returns a finding if a version is outside the range. It accepts "", and 0.0.0, which
// builds from source print.
func (r versionRange) check(title, version string, wakes bool) []Finding {
	if version == "" || version == "0.0.0" {
		return nil
	}
	lacking := slices.DeleteFunc(slices.Clone(r.needs), func(n need) bool { return n.forWaking && !wakes || !n.isMissingFrom(version) })
	if len(lacking) == 0 {
		return nil
	}
	newest, oldest := lacking[0], lacking[len(lacking)-1]
	return []Finding{bad(title+" "+version+" is too old: "+oldest.without, "upgrade it to "+newest.since+" or later")}
}

// isOlder reports whether a version such as 1.9.0 comes before another, such as 1.10.0.
func isOlder(version, other string) bool {
	numbersOf := func(version string) (numbers []int) {
		for _, digits := range regexp.MustCompile(`\d+`).FindAllString(version, -1) {
			n, _ := strconv.Atoi(digits) // too many digits give the largest int
			numbers = append(numbers, n)
		}
		return numbers
	}
	return slices.Compare(numbersOf(version), numbersOf(other)) < 0
}
