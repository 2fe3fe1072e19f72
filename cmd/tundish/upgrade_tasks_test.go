//go:build unix

package main_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/domain/tasks"
)

// runTasks runs the file that testdata/released/record-tasks.sh has recorded, and fails unless the jobs with these
// first lines and headings run. The file has moved, so its queue needs the name that the recorded path gives.
func (h oldHome) runTasks(want ...string) {
	h.Helper()
	const logJob = `read -r title; echo "$title in $(sed -n 's/.*under: //p')" >>ran.txt`
	h.sh(`: >ran.txt; tundish --db mail.db --now 1800003600 work "$1" --file TODO.md -- sh -c "$2" || [ $? = 1 ]`, recordedTaskQueue(), logJob)

	got := strings.FieldsFunc(h.sh("cat ran.txt"), func(r rune) bool { return r == '\n' })
	if !slices.Equal(got, want) {
		h.Errorf("the jobs %q have run, want %q", got, want)
	}
}

func recordedTaskQueue() string { return tasks.QueueName(recordedHome + "/shop/TODO.md") }

// The file has done tasks that are equal, or differ only in their numbers. Its last section has one more of each kind.
// Rules: STO-6.7, TASK-2.1, TASK-3.1, TASK-3.2
func TestUpgradeKeepsTasksDoneOrDead(t *testing.T) {
	eachDriver(t, func(t *testing.T, b build) {
		eachFixture(t, "tasks.tar.gz", func(t *testing.T, f fixture) {
			h := oldHome{T: t, build: b, path: git.Resolve(f.dir)}
			h.sh(`tar -xmzf "$1"`, f.path)

			h.runTasks("Run the tests in Search", "6. Checkpoint in Search")
			h.runTasks()

			h.sh(`tundish --db mail.db --now 1800003600 unpark 10 --subscription "$1"`, recordedTaskQueue())
			h.runTasks("Charge the card in Checkout")
			h.runTasks()
		})
	})
}
