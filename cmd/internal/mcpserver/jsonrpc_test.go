package mcpserver

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/rpc"
)

func (r *raw) line() string {
	r.Helper()
	line, err := r.lines.ReadString('\n')
	r.must(err)
	return strings.TrimSuffix(line, "\n")
}

// An answer has the id of its request as the host wrote it, also where Go
// would round it, and ids that differ after that are two.
// Rules: MCP-10.1
func TestIDsComeBackAsWritten(t *testing.T) {
	r := newRaw(t)
	for _, id := range []string{
		"7", "9007199254740993", "-9223372036854775809", "18446744073709551616", "1.5", "1.0", "1e3", "1e400",
		`"a"`, `""`, `"9007199254740993"`, `"\u0061\ud800"`, `"\u0000 7"`, `"<&>"`,
	} {
		want := `{"jsonrpc":"2.0","id":` + id + `,`
		for _, method := range []string{"ping", "tools/list", "no/such"} {
			r.send(fmt.Sprintf(`{"jsonrpc":"2.0","id":%s,"method":%q}`, id, method))
			if got := r.line(); !strings.HasPrefix(got, want) {
				t.Errorf("%s under %s gives %.120s", method, id, got)
			}
		}
		r.send(`{"id":` + id + `}`) // no message
		if got := r.line(); !strings.HasPrefix(got, want+`"error"`) {
			t.Errorf("what is no message gives %s", got)
		}
	}
}

// A call that is nested too deep for any reader has an answer too.
// Rules: MCP-10.1
func TestDeepCallIsAnswered(t *testing.T) {
	r := newRaw(t)
	for _, levels := range []int{1000, 20_000} {
		r.send(`{"jsonrpc":"2.0","method":"tools/call","params":{"name":"publish","arguments":{"queue":"q","payload":` +
			strings.Repeat(`{"]}\\\"":[`, levels/2) + strings.Repeat("]}", levels/2) + `}},"id":7}`)
		if got := r.line(); !strings.HasPrefix(got, `{"jsonrpc":"2.0","id":7,"error"`) || !strings.Contains(got, "nested 1000 deep") {
			t.Errorf("%d levels: %.200s", levels, got)
		}
	}
}

// A call is cancelled by its exact id.
// Rules: MCP-10.1
func TestCallIsCancelledByItsExactID(t *testing.T) {
	held, release := make(chan struct{}), make(chan struct{})
	r := newRaw(t)
	r.store.atCommit = func() error {
		close(held)
		<-release
		return nil
	}
	publish := func(id string) {
		r.send(`{"jsonrpc":"2.0","id":` + id + `,"method":"tools/call","params":{"name":"publish","arguments":{"queue":"other","payload":1}}}`)
	}
	publish("1")
	<-held
	r.store.atCommit = nil
	publish("9007199254740992")
	publish("9007199254740993")
	r.send(`{"jsonrpc":"2.0","method":"notifications/cancelled","params":{"requestId":9007199254740993,"reason":"x"}}`)
	r.send(`{"jsonrpc":"2.0","id":9,"method":"ping"}`)
	if got := r.line(); !strings.HasPrefix(got, `{"jsonrpc":"2.0","id":9,`) {
		t.Errorf("%.120s", got)
	}
	close(release)
	for range 2 {
		if got := r.line(); !strings.Contains(got, `"duplicate":false`) || strings.Contains(got, "9007199254740993") {
			t.Errorf("%.200s", got)
		}
	}
	r.end()
	if rest, _ := r.lines.ReadString('\n'); rest != "" {
		t.Errorf("the cancelled call got an answer: %.200s", rest)
	}
}

// Each message on a line is answered, and so are those on the next lines.
// Rules: MCP-10.2
func TestEachMessageOnALineIsAnswered(t *testing.T) {
	r := newRaw(t)
	ping := func(id int) string { return fmt.Sprintf(`{"jsonrpc":"2.0","id":%d,"method":"ping"}`, id) }
	r.send(ping(1) + ping(2) + " \t" + ping(3) + " ")
	got := []string{r.line(), r.line(), r.line()} // in any order
	slices.Sort(got)
	for i, line := range got {
		if line != fmt.Sprintf(`{"jsonrpc":"2.0","id":%d,"result":{}}`, i+1) {
			t.Errorf("the answers are %q", got)
		}
	}
	r.send(ping(4) + "}nonsense")
	answers := r.line() + r.line()
	if !strings.Contains(answers, `"id":4,"result"`) || !strings.Contains(answers, `"id":null,"error"`) {
		t.Errorf("a message and nonsense give %s", answers)
	}
}

// Rules: IN-2.1
func TestLongCallIsRefusedUnderItsID(t *testing.T) {
	r := newRaw(t)
	r.send(`{"jsonrpc":"2.0","id":7,"method":"` + strings.Repeat("x", rpc.MaxLineBytes) + `"}`)
	if got := r.line(); !strings.HasPrefix(got, `{"jsonrpc":"2.0","id":7,"error"`) {
		t.Errorf("%.200s", got)
	}
}
