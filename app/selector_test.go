package app_test

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
)

// Rules: PUB-4.6
func TestDedupeIDOfMissingFieldsIsRefused(t *testing.T) {
	inBubble(t, func(h *house, _ *slowStore) {
		for expression, refusal := range map[string]string{
			`[.payload.repo, .payload.run]`: "it gives [null,null], as it does for an empty object: unlike a filter",
			`"run-\(.number)"`:              "it gives run-null, as it does for an empty object: is a name misspelled?",
			`.payload.run`:                  "leave .payload out",
			`[.repo, .attempt]`:             "",
			`"daily"`:                       "",
			`.kind // "other"`:              "",
			`.kind // "annulled"`:           "",
			`[.tags[], .attempt]`:           "", // it fails for an empty object
		} {
			message := app.Message{Queue: "q", Payload: []byte(`{"repo":"web","run":7,"tags":["a"]}`), DedupeSelector: expression}
			_, err := h.Publish(h.Context(), message)
			isRefused := domain.CodeOf(err) == domain.Expression && strings.Contains(err.Error(), refusal)
			if refusal == "" && err != nil || refusal != "" && !isRefused {
				h.Errorf("%s: got %v, want %q", expression, err, refusal)
			}
		}
	})
}
