package host

import "testing"

// Rules: WORK-3.2
func TestOnlyPassingErrorsOfTheAPIAreOutages(t *testing.T) {
	for line, want := range map[string]bool{
		// The real Claude Code and Codex print lines that begin like these when a test server fails.
		"You've hit your 5-hour limit · resets 7:58am (UTC)":              true,
		"API Error: 529 Trouble. This is a server-side issue":             true,
		"API Error: Request rejected (429) · Trouble":                     true,
		"API Error: Connection refused":                                   true,
		"ERROR: You’ve hit your usage limit. Upgrade to Pro":              true,
		"ERROR: We’re currently experiencing high demand":                 true,
		"ERROR: Selected model is at capacity.":                           true,
		"ERROR: unexpected status 529 <unknown status code>: Trouble":     true,
		"ERROR: exceeded retry limit, last status: 429 Too Many Requests": true,
		"Failed to authenticate. API Error: 401 Trouble":                  false,
		"API Error: 400 the model has had enough":                         false,
		"ERROR: unexpected status 401 Unauthorized: Trouble":              false,

		"The test expects API Error: 500":   false,
		"API Error: 5000 rows are too many": false,
		"":                                  false,
	} {
		if got := ReportsOutage(line); got != want {
			t.Errorf("%q: got %t", line, got)
		}
	}
}
