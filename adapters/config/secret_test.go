package config

import (
	"strings"
	"testing"
)

// Hooks and the commands of agents print these errors.
// Rules: CFG-2.10
func TestErrorsRepeatNoSecret(t *testing.T) {
	for text, key := range map[string]string{
		"notify: {command: curl https://chat.test/SECRET}":        "notify.command",
		"notify: {command: push --token SECRET}":                  "notify.command",
		"notify: {command: [curl -d x https://chat.test/SECRET]}": "notify.command",
		"notify: push --token SECRET":                             "notify",
		"notify:\n  command push --token SECRET":                  "notify",
		"notify: {curl https://chat.test/SECRET}":                 "notify.curl",
		"outbox: {routes: exec:send --token SECRET}":              "outbox.routes",
		"outbox: {routes: [https://chat.test/SECRET]}":            "outbox.routes[0]",
		"listen: {github: SECRET}":                                "listen.github",
		"listen: {hosts: [https://chat.test/SECRET]}":             "listen.hosts",
		"watch: {hosts: {a.test: SECRET}}":                        "watch.hosts.a.test",
		"watch: {hosts: {'https://SECRET@a.test': {}}}":           "watch.hosts",
	} {
		_, err := Load(write(t, "format: 1\n"+text+"\n"), noHome(t))
		if err == nil || !strings.Contains(err.Error(), ": "+key) || strings.Contains(err.Error(), "SECRET") {
			t.Errorf("%s: got %v", text, err)
		}
	}
}
