package handlers

import (
	"encoding/json"
	"regexp"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/rulestest"
)

func TestSubscribeTakesEachSetting(t *testing.T) {
	durations := regexp.MustCompile(`"(every|lease)":(\d+)`)
	rulestest.Each(t, func(t *testing.T, want inbox.Rules) {
		arguments := durations.ReplaceAllString(want.JSON(), `"$1":"${2}s"`)
		var input SubscribeInput
		if err := json.Unmarshal([]byte(arguments), &input); err != nil {
			t.Fatal(err)
		}
		if got, err := input.Rules(); err != nil || got != want {
			t.Errorf("%s gives %+v, %v", arguments, got, err)
		}
	})
}
