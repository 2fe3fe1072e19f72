package mcpserver

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/rulestest"
)

func TestSubscribeTakesEachSetting(t *testing.T) {
	durations := regexp.MustCompile(`"(every|lease)":(\d+)`)
	rulestest.Each(t, func(t *testing.T, want inbox.Rules) {
		arguments := durations.ReplaceAllString(want.JSON(), `"$1":"${2}s"`)
		var input subscribeInput
		if err := json.Unmarshal([]byte(arguments), &input); err != nil {
			t.Fatal(err)
		}
		if got, err := input.rules(); err != nil || got != want {
			t.Errorf("%s gives %+v, %v", arguments, got, err)
		}
	})
}

// Rules: CMD-2.7, CMD-2.10
func TestSubscribeWithoutAQueueChangesOnlyTheRulesThatAreNotEmpty(t *testing.T) {
	h := newHouse(t, "a").connect()
	h.good("subscribe", map[string]any{"name": "few", "queue": "other", "limit": 2})
	got := h.good("subscribe", map[string]any{"name": "few", "select": "latest", "limit": 0})
	if !strings.Contains(got, `"queue":"other","select":"latest","limit":2`) {
		t.Error(got)
	}
}
