package recipes

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/advice"
)

func TestAJobIsSummedUpByItsLastVisibleLine(t *testing.T) {
	jobs, _ := Find("jobs")
	for log, want := range map[string]string{
		"a\r\nfull\r\n\r\n": " | full", "a\n\x1b[31mfull\n\x1b[0m": " | full", "full\n\x1b(B\x1b[m\n \t\n": " | full", "10%\r90%\rfull\r": " | full",
		"full\n\x1b]0;title\a\a": " | full", "\x1b[0m\r\n": "", "": "", strings.Repeat("a line of a long log\n", 20000) + "full": " | full",
	} {
		payload := domain.JSON(map[string]any{"job": "backup", "exit": 3, "log": log})
		if got := try(t, jq.New(), jobs, []byte(payload)); !strings.HasSuffix(got, "show 17"+want) {
			t.Errorf("%.40q gives %q", log, got)
		}
	}
}

// Rules: HOOK-7.3
func TestJobsRecipeOfEachReleaseGetsTheProgram(t *testing.T) {
	for _, r := range append(earlierRecipes(), All()...) {
		if r.Name != "jobs" {
			continue
		}
		text := try(t, jq.New(), r, []byte(`{"job": "backup", "exit": 3, "log": "full"}`))
		for _, onAck := range []bool{false, true} {
			if got := advice.WithProgram(text, r.TemplateFor(onAck), 17, "/opt/tundish"); !strings.HasSuffix(got, "Log: /opt/tundish show 17 | full") {
				t.Errorf("%s gives %q", r.Template, got)
			}
		}
	}
}
