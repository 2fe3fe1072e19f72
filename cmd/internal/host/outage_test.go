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
			"You've hit your limit\nthe script has failed",
			"You've reached your Opus 5.6 limit. Switch models to go on.",
			"ERROR: You’ve hit your usage limit. Upgrade to Pro",
			"ERROR: Your workspace is out of credits",
			"An unexpected critical error occurred: You have exhausted your daily quota on this model. (Status: 429)",
			`{"type":"result","status":"error","error":{"message":"[API Error: You have exhausted your daily quota on this model.]\nPlease wait"}}`,
		},
		exits.ServerError: {
			"API Error: 529 Trouble. This is a server-side issue",
			"API Error: Request rejected (429) · Trouble",
			"API Error: Connection refused",
			"API Error: Can't reach the API server — check your internet or DNS (EAI_AGAIN)",
			"API Error: Server error mid-response. The response above may be incomplete.",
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
			"API Error: Something new has happened",
			"API Error: The model's safeguards flagged this message.\n\nTry rephrasing the request.",
			"API Error: Claude's response exceeded the 128000 output token maximum.",
			"API Error: The model has reached its context window limit.",
			`{"type":"result","is_error":true,"stop_reason":"refusal","result":"API Error: Server error"}`,
			"ERROR: stream disconnected before completion: Incomplete response returned, reason: content_filter",
			"ERROR: rate limit exceeded: Request too large for model on tokens per min (TPM).",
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
			"Request timed out when uploading",
			"You've reached your plan's limit is now shown in red.",
			"I have changed the banner.\nYou've hit your 5-hour limit\nAll tests pass.",
			"The banner now reads:\n\nYou've hit your 5-hour limit",
			"ERROR: rate limit exceeded\n1 test has failed",
			"> build · model\n$ npm test\nError: rate limit exceeded\n    at test.js:3\n1 failed",
			"I saw this event.\n" + `{"type":"error","message":"Overloaded"}` + "\nIt is now handled.",
			`{"type":"error","message":"Overloaded"}` + "\n" + `{"type":"turn.completed"}`,
			"{", "",
		},
	} {
		for _, output := range outputs {
			onStdout, onStderr := FindOutage("", outputOf(output), Output{}), FindOutage("", Output{}, outputOf(output))
			if onStdout.Outage != want || onStderr.Outage != want {
				t.Errorf("%q: got %q and %q, want %q", output, onStdout.Outage, onStderr.Outage, want)
			}
		}
	}
}

// outputOf keeps at most a hundred lines at each end.
func outputOf(text string) Output {
	lines := strings.Split(text, "\n")
	return Output{Head: lines[:min(len(lines), 100)], End: lines[max(0, len(lines)-100):]}
}

// Rules: WORK-3.5, WORK-3.6
func TestOnlyAHostsOwnLastReportCounts(t *testing.T) {
	const (
		claudeLimit = "You've hit your 5-hour limit · resets 3:59pm (UTC)"
		codexLimit  = "ERROR: You’ve hit your usage limit. Upgrade to Pro"
		start       = "OpenAI Codex v0.177.4\n--------\nuser\nDo this job:\n"
		command     = "exec\n/bin/bash -lc 'npm test'\n exited 1 in 8ms:\nERROR: rate limit exceeded\nAPI Error: 500\n\n"
		footer      = "\ntokens used\n30"
	)
	type result struct {
		outage exits.Outage
		isLast bool
	}
	none, finalLimit, earlierLimit := result{}, result{exits.UsageLimit, true}, result{exits.UsageLimit, false}

	for _, c := range []struct {
		name, input, stdout, stderr string
		want                        result
	}{
		{name: "only a limit", stdout: claudeLimit, stderr: "a warning", want: finalLimit},
		{name: "after a script's words", stdout: "Round 3\n" + claudeLimit, want: finalLimit},
		{name: "before a script's words", stdout: claudeLimit + "\nRound 3 is over", want: earlierLimit},
		{name: "as JSON", stdout: `{"type":"system"}` + "\n" + `{"is_error":true,"result":"` + claudeLimit + `"}`, want: finalLimit},
		{name: "as indented JSON", stdout: "{\n\"is_error\": true,\n\"result\": \"" + claudeLimit + "\"\n}", want: finalLimit},
		{name: "the job's own line", input: "Show this\n  " + claudeLimit, stdout: claudeLimit, want: none},
		{name: "a limit in the log", stderr: start + command + codexLimit + footer, want: finalLimit},
		{name: "before the first request", stderr: start + codexLimit, want: finalLimit},
		{name: "after a message", stdout: start + "codex\nI will look.\n" + codexLimit + footer, want: finalLimit},
		{name: "in a long log", stdout: start + strings.Repeat(command, 50) + codexLimit + footer, want: finalLimit},
		{name: "in a second run", stderr: start + "codex\nDone." + footer + "\n" + start + codexLimit, want: finalLimit},
		{name: "the log is on both streams", stdout: start + "codex\nWait.\n" + codexLimit, stderr: start + "codex\nWait.\n" + codexLimit, want: finalLimit},
		{name: "another agent has answered", stdout: "Done.", stderr: start + codexLimit, want: earlierLimit},
		{name: "it has answered in a pipe", stdout: start + codexLimit + footer + "\nDone.", want: earlierLimit},
		{name: "a second agent is at its limit", stdout: "Done.\n" + claudeLimit, stderr: start + "codex\nDone." + footer, want: finalLimit},
		{name: "before a second agent's answer", stdout: claudeLimit + "\nDone.", stderr: start + "codex\nDone." + footer, want: none},
		{name: "a command's output", stderr: start + command + "codex\nDone." + footer, want: none},
		{name: "before an unknown error", stderr: start + command + "ERROR: Something new" + footer, want: none},
		{name: "another host's words in the log", stderr: start + "exec\n" + claudeLimit, want: none},
		{name: "JSON in the log", stderr: start + "exec\n" + `{"type":"error","message":"Overloaded"}`, want: none},
		{name: "the tests after the log", stderr: start + "codex\nDone." + footer + "\n" + codexLimit, want: none},
		{name: "the answer", stdout: codexLimit, stderr: start + "codex\n" + codexLimit + footer, want: none},
		{name: "the answer in a pipe", stdout: start + "codex\n" + codexLimit + footer + "\n" + codexLimit, want: none},
	} {
		report := FindOutage(c.input, outputOf(c.stdout), outputOf(c.stderr))
		if got := (result{report.Outage, report.IsLast}); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}
