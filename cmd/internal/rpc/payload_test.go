package rpc

import (
	"math"
	"runtime"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/jsonrpc"

	"github.com/tundish-go/tundish/domain"
)

type rowWithPayload struct {
	Key     string   `json:"key,omitempty"`
	Payload Document `json:"payload"`
	Attempt int      `json:"attempt,omitempty"`
}

func largePayload() Document {
	return Document("[" + strings.Repeat(`{"url":"https://example.com/a","count":12},`, 25_000) + "0]")
}

// copiesMadeBy returns how many times the size of a payload do allocates. It takes the least of three runs, because
// the runtime may allocate meanwhile.
func copiesMadeBy(payload Document, do func()) float64 {
	least := math.Inf(1)
	for range 3 {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		do()
		runtime.ReadMemStats(&after)
		least = min(least, float64(after.TotalAlloc-before.TotalAlloc)/float64(len(payload)))
	}
	return least
}

// Each pass of encoding/json or of the SDK over a payload would copy it.
// Rules: RPC-9.1
func TestDecodingARequestDoesNotCopyItsPayload(t *testing.T) {
	payload, arguments := largePayload(), ArgumentsOf[rowWithPayload]()
	line := []byte(`{"jsonrpc":"2.0","method":"publish","params":{"key":"k","payload":` + string(payload) + `},"id":1}`)

	var input rowWithPayload
	copies := copiesMadeBy(payload, func() {
		message, _, _, err := decodeMessage(line, true)
		if err != nil {
			t.Fatal(err)
		}
		if err := arguments.Decode(message.(*jsonrpc.Request).Params, &input); err != nil {
			t.Fatal(err)
		}
	})

	if copies > 0.1 || input.Key != "k" || string(input.Payload) != string(payload) {
		t.Errorf("made %.2f copies, and got the key %q with %d of %d bytes", copies, input.Key, len(input.Payload), len(payload))
	}
}

// Rules: RPC-9.1
func TestEncodingAResponseCopiesItsPayloadIntoTheResultAndTheFrame(t *testing.T) {
	payload := largePayload()
	id := sdkID([]byte("7"))

	var frame []byte
	copies := copiesMadeBy(payload, func() {
		frame, _ = encodeMessage(&jsonrpc.Response{ID: id, Result: EncodeWithPayloads(rowWithPayload{}, payload)})
	})

	isWhole := string(frame) == `{"jsonrpc":"2.0","id":7,"result":{"payload":`+string(payload)+"}}\n"
	if copies > 2.1 || !isWhole {
		t.Errorf("made %.2f copies, and the frame is %.80q", copies, frame)
	}
}

// Rules: MCP-3.2
func TestPayloadsAreEncodedAsEncodingJSONWould(t *testing.T) {
	var withPayloads, without []rowWithPayload
	var payloads []Document
	for _, text := range []string{`{"payload":""}`, `""`, `"<\u2028>"`, "[1,\n2]", `1e999`, `{"damaged`, ``} {
		for _, key := range []string{"", `"payload":""`, `x"payload`} {
			withPayloads = append(withPayloads, rowWithPayload{Key: key, Payload: Document(text), Attempt: 1})
			without = append(without, rowWithPayload{Key: key, Attempt: 1})
			payloads = append(payloads, Document(text))
		}
	}

	if got, want := string(EncodeWithPayloads(without, payloads...)), domain.JSON(withPayloads); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
