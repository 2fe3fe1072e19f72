package inbox

import "testing"

// Rules: MSG-3.6
func TestMailFromOneselfSuggestsNoReply(t *testing.T) {
	for message, want := range map[Message]string{
		{From: "fixer", Text: "done"}:            "[mail:fixer#7] from fixer to itself\ndone",
		{From: "fixer", Text: "why?", Until: 99}: "[mail:fixer#7] from fixer; to answer: tundish reply 7 '…'\nwhy?",
		{From: "fixer-2", Text: "done"}:          "[mail:fixer#7] from fixer-2; to answer: tundish reply 7 '…'\ndone",
	} {
		item := Item{ID: 7, Queue: "mail:fixer", Payload: message.JSON()}
		if got := ItemText(item, OnRead, nil, DefaultMaxBytes, ""); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
