//go:build unix

package main_test

import (
	"path/filepath"
	"strings"
	"testing"
)

// The databases come from testdata/released/record-waits.sh.
// Rules: STO-6.7
func TestUpgradeKeepsWhyAnItemOrAPromptWaits(t *testing.T) {
	eachDriver(t, func(t *testing.T, b build) {
		eachFixture(t, "waits.tar.gz", func(t *testing.T, f fixture) {
			h := oldHome{T: t, build: b, path: f.dir}
			h.sh(`tar -xmzf "$1"`, f.path)

			wanted := map[string]string{
				"status":      "item 1 holds up slow for ann",
				"outbox list": "the agent has not finished its turn",
			}
			if notesLongTurns := filepath.Base(filepath.Dir(f.path)) != "0.11.0"; notesLongTurns {
				wanted["outbox status --human"] = "the agent's turn has lasted at least an hour"
			}

			for command, want := range wanted {
				got := h.sh(`tundish --config "$1" --db mail.db --now 1800000000 `+command, f.beside("config.yml"))
				if !strings.Contains(got, want) {
					t.Errorf("%s does not say %q:\n%s", command, want, got)
				}
			}
		})
	})
}
