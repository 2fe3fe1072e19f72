package config

import (
	"strings"
	"testing"
	"time"
)

// Rules: CFG-2.11
func TestDurationWithoutAUnitGetsAWarning(t *testing.T) {
	for text, want := range map[string]string{
		"queues: {a: {max_age: 30}}":                 "config.yml:2: queues.a.max_age: 30 has no unit, so it means seconds; write 30s for that, or 30m, 30h or 30d",
		"queues: {a: {max_age: '30'}}":               "queues.a.max_age: 30 has no unit",
		"outbox: {dedupe_ttl: 7}":                    "outbox.dedupe_ttl: 7 has no unit",
		"watch: {every: 5}":                          "watch.every: 5 has no unit",
		"queues: {a: {max_age: 30s, max_items: 30}}": "",
		"queues: {a: {max_age: }}":                   "",
	} {
		got, err := load(t, "format: 1\n"+text)
		if said := strings.Join(got.Warnings, "\n"); err != nil || !strings.Contains(said, want) || (said == "") != (want == "") {
			t.Errorf("%s: the warnings are %q, with the error %v; want %q", text, said, err, want)
		}
	}
}

// Rules: WATCH-16.3
func TestKeepAwakeIsASwitchOrALimit(t *testing.T) {
	for text, want := range map[string]time.Duration{"": 6 * time.Hour, "true": 6 * time.Hour, "false": 0, "90m": 90 * time.Minute} {
		if got, err := load(t, "format: 1\nwatch:\n  keep_awake: "+text); err != nil || got.Watch.AwakeLimit() != want {
			t.Errorf("%q gives the limit %v and the error %v, want %v", text, got.Watch.AwakeLimit(), err, want)
		}
	}
	_, err := load(t, "format: 1\nwatch:\n  keep_awake: off")
	refused(t, err, 3, "watch.keep_awake", "neither false nor a duration")
}
