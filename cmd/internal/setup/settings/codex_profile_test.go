package settings

import (
	"os"
	"strings"
	"testing"
)

// Rules: SES-2.13, SES-1.4
func TestAllowOpensAPermissionProfileAndRemoveLeavesTheBytes(t *testing.T) {
	const selected = "default_permissions = 'dev'\n"
	for _, before := range []string{
		selected + "[permissions.dev]\nextends = ':workspace'\n",
		selected + "[permissions.dev]\nextends = ':workspace' # no line break",
		selected + "[permissions.dev.filesystem]\n':minimal' = 'read'\n\n[other]\n",
		selected + "[permissions.dev.filesystem]\n",
		selected + "[permissions.dev.filesystem.':workspace_roots']\n'.' = 'write'\n",
		selected + "[permissions.dev]\nfilesystem = {'/' = 'deny'}\n",
		selected + "[permissions.dev]\nfilesystem = {}\n",
		selected + "[permissions.dev]\nfilesystem.'/cache' = 'write'\n",
		selected + "permissions.dev.extends = ':workspace'\n",
		selected + "permissions = {dev = {extends = ':read-only'}}\n",
		"sandbox_mode = 'read-only'\r\ndefault_permissions = 'my v1.2'\r\n[permissions.'my v1.2']\r\nextends = ':workspace'\r\n",
	} {
		d := newDesk(t, "codex")
		d.put(t, ".codex/config.toml", before)
		in := Inbox{Binary: program(t, d), Folder: "/my.mail"}
		if found := d.host.Obstacles(d.place, in, ""); len(found) != 1 || found[0].Remedy != "run tundish init codex --allow" {
			t.Errorf("%q without --allow: %v", before, found)
		}
		d.allow(t, in)
		if found := d.host.Obstacles(d.place, in, ""); len(found) > 0 || d.allow(t, in) {
			t.Errorf("%q with --allow: %v, or a second run changes something", before, found)
		}
		d.removeAll(t)
		if after, _ := os.ReadFile(codexSettings(d.place)); string(after) != before {
			t.Errorf("%q has become %q", before, after)
		}
	}
}

// Rules: SES-3.2
func TestPermissionProfileThatAllowCannotOpenIsFound(t *testing.T) {
	const dev = "default_permissions = 'dev'\n[permissions.dev]\n"
	for _, c := range []struct{ user, project, want string }{
		{"default_permissions = ':workspace'", "", "select a profile of your own"},
		{"default_permissions = ':danger-full-access'", "", ""},
		{dev + "filesystem.'/mail' = 'read'", "", "into the table filesystem"},
		{"", dev + "extends = ':workspace'", "into the table filesystem"},
		{"", dev + "extends = 'dev'", "into the table filesystem"},
		{"", dev + "extends = 'base'\n[permissions.base.filesystem]\n'/' = {mail = 'write', tools = 'read'}", ""},
		{"", dev + "extends = ':workspace'\nworkspace_roots.'/mail' = true", ""},
		{"default_permissions = ':workspace'", "sandbox_mode = 'workspace-write'", ""},
		{dev + "filesystem.':minimal' = 'read'", "", `"/tools" = "read"`},
		{dev + "filesystem = {':minimal' = 'read', '/tools' = 'read'}", "", ""},
		{dev + "filesystem.':root' = 'read'", "", ""},
		{dev + "extends = ':workspace'\nfilesystem.'/tools' = 'deny'", "", `"/tools" = "read"`},
	} {
		d := newDesk(t, "codex")
		d.put(t, ".codex/config.toml", c.user)
		d.put(t, "project/.codex/config.toml", c.project)
		in := Inbox{Binary: program(t, d), Folder: "/mail", Reads: []string{"/tools"}}
		d.allow(t, in)
		got := ""
		for _, f := range d.host.Obstacles(d.place, in, "") {
			got += f.Remedy
		}
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("with %q and %q: %q, want %q", c.user, c.project, got, c.want)
		}
		if user, _ := readCodexConfig(codexSettings(d.place)); user.Profile == "" && user.Profiles != nil {
			t.Errorf("with %q, the user's file has a profile but selects none, so Codex does not start", c.project)
		}
	}
}
