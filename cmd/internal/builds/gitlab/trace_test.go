package gitlab

import (
	"strings"
	"testing"
)

// Rules: WATCH-19.4
func TestTraceIsReducedToTheSectionThatFailed(t *testing.T) {
	section := func(name, output string) string {
		return "section_start:1:" + name + "\r\x1b[0KTitle\n" + output + "\nsection_end:2:" + name + "\r\x1b[0K"
	}
	const stamp, lost = "2026-01-02T03:04:05.000000Z 01O", "ERROR: Job failed (system failure): lost"
	cleanup := section("cleanup_file_variables", "cleaning") + "ERROR: Job failed: exit code 1\n"
	for trace, want := range map[string]string{
		section("get_sources", "fatal: no such ref") + cleanup:                                           "fatal: no such ref",
		section("step_script", "ok") + section("upload_artifacts_on_success", "too large") + cleanup:     "too large",
		section("step_script", "one\n"+section("own[collapsed=true]", "two")) + cleanup:                  "one\nTitle\ntwo",
		section("step_script", "working") + lost:                                                         "working\n" + lost,
		"section_start:1:step_script\r\x1b[0KTitle\nhanging\n" + section("after_script", "no") + cleanup: "hanging",
		stamp + " no sec\n" + stamp + "+tions\n":                                                         "no sections",
	} {
		if got, err := excerptOfTrace(strings.NewReader(trace), 500); got != want || err != nil {
			t.Errorf("%q: got %q and %v, want %q", trace, got, err, want)
		}
	}
}
