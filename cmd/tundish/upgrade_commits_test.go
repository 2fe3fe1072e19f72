//go:build unix

package main_test

import (
	"os/exec"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/session/git"
)

// The release was killed between the commit of the job "Sow" and its ack: see testdata/released/record-commits.sh.
// Rules: STO-6.7, WORK-8.11
func TestUpgradeFindsTheCommitOfAJob(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	eachDriver(t, func(t *testing.T, b build) {
		eachFixture(t, "commits.tar.gz", func(t *testing.T, f fixture) {
			h := oldHome{T: t, build: b, path: git.Resolve(f.dir)}
			h.sh(`tar -xmzf "$1"`, f.path)

			h.sh(`cd farm; tundish --db ../mail.db --now 1800003600 work night --commit -- sh -c 'head -n 1 | tee -a ../ran.txt >>field.txt'`)

			if got := h.sh("cat ran.txt"); got != "Reap\n" {
				t.Errorf("the jobs %q have run, want only the last", got)
			}
			if got, want := h.sh("git -C farm log --format=%s"), "Reap\nSow\nPlough\nBegin the farm\n"; got != want {
				t.Errorf("the commits are %q, want %q", got, want)
			}
		})
	})
}
