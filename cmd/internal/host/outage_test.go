package host

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/domain/exits"
)

// The real hosts print such outputs when a test server fails. They are shortened here.
// Rules: WORK-3.2, WORK-3.5
func TestOnlyPassingErrorsOfTheAPIAreOutages(t *testing.T) {
	for want, outputs := range map[exits.Outage][]string{
		exits.UsageLimit: {
			"You've hit your 5-hour limit · resets 7:58am (UTC)",
			"You're out of usage credits · resets 3:59pm (UTC)",
			`{"is_error":true,"api_error_status":429,"result":"You've hit your 5-hour limit","type":"result"}`,
			"API Error: 400 You have reached your specified API usage limits.",
			"ERROR: You’ve hit your usage limit. Upgrade to Pro",
			"An unexpected critical error occurred: You have exhausted your daily quota on this model. (Status: 429)",
			`{"type":"result","status":"error","error":{"message":"[API Error: You have exhausted your daily quota on this model.]\nPlease wait"}}`,
		},
		exits.ServerError: {
			"API Error: 529 Trouble. This is a server-side issue",
			"API Error: Request rejected (429) · Trouble",
			"API Error: Connection refused",
			"API Error: Can't reach the API server — check your internet or DNS (EAI_AGAIN)",
			"Request timed out. If the API is slow to answer",
			`{"type":"result","is_error":true,"result":"API Error: Connection refused","api_error_status":null}`,
			`cut off"},{"usage":{"input_tokens":0},"is_error":true,"result":"API Error: 500 Trouble"}]`,
			"ERROR: We’re currently experiencing high demand",
			"ERROR: Selected model is at capacity.",
			"ERROR: rate limit exceeded: Rate limit reached for model on tokens per min (TPM).",
			"ERROR: unexpected status 529 <unknown status code>: Trouble",
			"ERROR: exceeded retry limit, last status: 429 Too Many Requests",
			"ERROR: unexpected status 502 Bad Gateway: <html>" + strings.Repeat("\n<p>", 50),
			`{"type":"turn.failed","error":{"message":"We’re currently experiencing high demand"}}`,
			"An unexpected critical error occurred: Trouble (Status: 503)",
			"An unexpected critical error occurred: exception TypeError: fetch failed sending request",
			"{\n  \"session_id\": \"a6\",\n  \"error\": {\n    \"message\": \"Trouble\",\n    \"code\": 503\n  }\n}",
			"Error: Cannot connect to API: ECONNREFUSED",
			"> build · model\nError: You exceeded your current quota\nthe script has failed",
			`{"type":"error","error":{"name":"APIError","data":{"message":"Trouble","statusCode":503,"isRetryable":true}}}`,
		},
		exits.Offline: {"ERROR: Reconnecting... waiting for network"},
		exits.NoOutage: {
			"Failed to authenticate. API Error: 401 Trouble",
			"API Error: 400 the model has had enough",
			`{"type":"result","is_error":true,"result":"API Error: 400 Trouble","api_error_status":400}`,
			"ERROR: unexpected status 502 Bad Gateway\nERROR: unexpected status 401 Unauthorized: Trouble",
			"ERROR: Your workspace is out of credits",
			"ERROR: Reconnecting... waiting for network\nmake: *** [test] Error 1",
			`{"type":"error","message":"Reconnecting... 1/5 (We’re currently experiencing high demand)"}`,
			"An unexpected critical error occurred: Trouble (Status: 400)",

			// Other programs, and agents that have ended well, print these.
			"The test expects API Error: 500",
			"API Error: 5000 rows are too many",
			"ERROR: test_rate_limit_exceeded (tests.Shop.test_overloaded)",
			"Error: Cannot find module 'express-rate-limit'",
			"ERROR: You have reached your storage limit.",
			"ERROR: 512 rows are missing",
			"Error: Request failed with status code 500\n    at test.js:3",
			`{"type":"result","is_error":false,"result":"API Error: 500 is now handled"}`,
			`{"error":{"code":503,"message":"the shop is closed"}}`,
			"You now have a rate limit on logins.",
			"{", "",
		},
	} {
		for _, output := range outputs {
			if got, _ := FindOutage(strings.Split(output, "\n")); got != want {
				t.Errorf("%q: got %q, want %q", output, got, want)
			}
		}
	}
}
