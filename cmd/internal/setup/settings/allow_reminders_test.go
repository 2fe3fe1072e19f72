package settings

import (
	"bytes"
	"os"
	"slices"
	"strings"
	"testing"
)

// grantsWithoutReminders returns what --allow of release 0.6.0 has granted.
func (d desk) grantsWithoutReminders(in Inbox) []grant {
	grants := d.host.permissions.grants(d.place, in)
	for i := range grants {
		delete(grants[i].Table, "tools")
		grants[i].Element = strings.ReplaceAll(grants[i].Element,
			quotedList(in.commandPrefixes(AllowedCommands())), quotedList(in.commandPrefixes(answerCommands())))
	}
	return slices.DeleteFunc(grants, func(g grant) bool { return strings.Contains(g.Element, "schedule") })
}

// Rules: SES-2.14
func TestPermissionsWithoutRemindersAreNotedRenewedAndRemoved(t *testing.T) {
	for _, name := range []string{"claude-code", "codex", "gemini"} {
		for _, renews := range []bool{false, true} {
			d, in := newDesk(t, name), Inbox{Folder: "/mail"}
			changes, err := d.host.PlanInstall(d.place, d.waking().options(d.words("")))
			if err == nil {
				changes, err = d.host.planGrants(d.place, changes, in, d.grantsWithoutReminders(in))
			}
			applyAll(t, changes, err)
			found := d.host.Obstacles(d.place, in, "")
			isNoted := len(found) == 1 && found[0].State == Note && strings.Contains(found[0].Remedy, "--allow")
			if name != "codex" && !isNoted { // Codex needs no rule for a command
				t.Errorf("%s: the findings are %v", name, found)
			}

			if renews {
				d.allow(t, in)
				text, found := d.host.permissionsText(d.place), d.host.Obstacles(d.place, in, "")
				if len(found) > 0 || bytes.Count(text, []byte("unschedule")) != 1 || bytes.Count(text, []byte(" nack")) > 1 {
					t.Errorf("%s: %v in\n%s", name, found, text)
				}
			}
			d.removeAll(t)
			if text, err := os.ReadFile(d.host.grantFile(d.place, grant{})); !os.IsNotExist(err) {
				t.Errorf("%s keeps\n%s", name, text)
			}
		}
	}
}

// Rules: SES-2.14
func TestARuleAgainstUnscheduleStopsNoAnswer(t *testing.T) {
	d, in := newDesk(t, "claude-code"), Inbox{Folder: "/mail"}
	d.allow(t, in)
	d.put(t, "project/.claude/settings.local.json", `{"permissions": {"ask": ["Bash(tundish unschedule:*)"]}}`)
	if found := d.host.Obstacles(d.place, in, ""); len(found) > 0 {
		t.Errorf("the findings are %v", found)
	}
}
