package settings

import (
	"context"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/child"
)

// versionRange describes the versions of a host that tundish works with. The zero value accepts all.
type versionRange struct {
	needs []need // the newest first

	// tooNew is the first version that tundish cannot use, or "". tooNewText says why, after the
	// host's name and version, and tooNewRemedy says what to do.
	tooNew, tooNewText, tooNewRemedy string

	// folderVariable moves the folder in which the host leaves files even if it only prints its
	// version. It may be empty.
	folderVariable string
}

// need is something that tundish needs of a host.
type need struct {
	since     string // the first version that has it
	without   string // what happens in earlier versions
	forWaking bool   // it matters only if mail wakes sessions

	// preventsHarm is true if earlier versions lose mail or settings once they have the hooks.
	preventsHarm bool
}

// CheckVersion returns a finding if the host on the PATH cannot run the hooks (SETUP-6.7). wakes is true if
// they include those that wake sessions. It reports nothing if the host's program is missing, or does
// not name its version in time. Unlike Check, it starts that program.
func (s Settings) CheckVersion(ctx context.Context, wakes bool) []Finding {
	if s.versions.needs == nil {
		return nil
	}
	return s.versions.check(s.Title, s.installedVersion(ctx), wakes)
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
	return &domain.Error{Code: domain.IO, Text: found[0].What + "; init writes nothing for it", Remedy: found[0].Remedy + ", and try again"}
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
	return regexp.MustCompile(`\d+\.\d+\.\d+`).FindString(string(printed))
}

// check returns a finding if a version is outside the range. It accepts "", and 0.0.0, which
// builds from source print.
func (r versionRange) check(title, version string, wakes bool) []Finding {
	if version == "" || version == "0.0.0" {
		return nil
	}
	if r.tooNew != "" && !isOlder(version, r.tooNew) {
		return []Finding{bad(title+" "+version+" "+r.tooNewText, r.tooNewRemedy)}
	}
	lacking := slices.DeleteFunc(slices.Clone(r.needs), func(n need) bool { return n.forWaking && !wakes || !isOlder(version, n.since) })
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
