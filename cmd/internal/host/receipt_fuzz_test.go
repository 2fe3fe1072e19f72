package host

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
)

func FuzzTranscript(f *testing.F) {
	for _, seed := range []string{
		greetingLine + `{"type":"user","uuid":"a","parentUuid":"greeting","text":"LETTER"}
{"type":"system","subtype":"compact_boundary","uuid":"b","compactMetadata":{"preservedMessages":{"uuids":["a"]}}}
{"type":"assistant","uuid":"c","parentUuid":"b","error":"rate_limit","message":{"content":[{"type":"tool_use","id":"t","name":"Bash","input":{"command":"ls"}}]}}`,
		`{"type":"response_item","payload":{"type":"message","role":"user","text":"LETTER"}}
{"type":"response_item","payload":{"type":"function_call","name":"exec_command","arguments":"{\"cmd\":\"ls\"}"}}
{"type":"compacted"}
{"type":"event_msg","payload":{"type":"task_complete","error":{"message":"limit"}}}`,
		`{"id":"a","type":"user","content":"LETTER"}
{"id":"b","type":"gemini"}
{"$rewindTo":"b"}
{"$patch":{"removeIds":["a"]}}`,
		`{"type":"user.message","data":{"content":"LETTER"}}
{"type":"abort","data":{"hookType":"agentStop"}}
{"type":"assistant.message"}`,
	} {
		f.Add(seed+"\n", uint16(0))
	}
	transcript := filepath.Join(f.TempDir(), "transcript")

	f.Fuzz(func(t *testing.T, text string, start uint16) {
		writeFile(t, transcript, text)
		offset := min(int(start), len(text))
		printed := receipts.Printing{Fingerprint: receipts.FingerprintOf("LETTER"), Transcript: transcript, Offset: int64(offset)}
		hasMail := strings.Contains(text[offset:], "LETTER")

		for _, agentHost := range []Host{ClaudeCode(), Codex(), Gemini(), Copilot()} {
			e := agentHost.Examine(printed)
			claimsMail := e.IsFound || e.IsKept || e.IsAnswered || e.IsRolledBack || e.IsSummarized || e.IsOnLastBranch
			for fault, isPresent := range map[string]bool{
				"mail is invented":                          claimsMail && !hasMail,
				"answered mail is not kept":                 e.IsAnswered && !e.IsKept,
				"kept mail is absent":                       e.IsKept && e.IsAbsent,
				"an unknown format proves something":        e.HasUnknownFormat && (e.IsAbsent || e.IsKept),
				"the next search would begin within a line": e.End != printed.Offset && text[e.End-1] != '\n',
			} {
				if isPresent {
					t.Errorf("in %s, %s: %+v", agentHost.Title, fault, e)
				}
			}

			// The other readers of transcripts must at least not panic.
			agentHost.LastFailure(transcript)
			agentHost.PendingCall(transcript)
		}
	})
}
