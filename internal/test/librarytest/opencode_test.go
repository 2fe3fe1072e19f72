package librarytest

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"testing"
	"time"

	deliveropencode "github.com/tundish-go/tundish/adapters/deliver_opencode"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/app/outbox"
)

// The server stores each prompt, but hangs up before it answers.
// Rules: OUT-19.4, OUT-19.5
func TestEqualPromptsToOpencodeNeitherWaitNorNeedAPerson(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			must(io.Copy(io.Discard, r.Body))
			panic(http.ErrAbortHandler)
		}
		w.Header().Set("Content-Type", "application/json")
		if path.Base(r.URL.Path) == "message" {
			fmt.Fprint(w, "[]")
			return
		}
		fmt.Fprintf(w, `{"id":%[1]q,"info":{"id":%[1]q},"parts":[{"id":"prt_1","type":"text","text":"continue"}]}`, path.Base(r.URL.Path))
	}))
	defer server.Close()
	ctx, clock := t.Context(), &manualClock{start: time.Now()}
	service := must(outbox.New(outbox.Options{Store: memory.New().Open(), Clock: clock, Routes: []outbox.Route{{
		Deliverer: must(deliveropencode.New(server.URL, deliveropencode.Options{})),
		Verifier:  must(deliveropencode.NewVerifier(server.URL, deliveropencode.Options{})),
	}}}))

	for n := range 2 {
		must(service.Accept(ctx, "w", "ses_1", "", "", "continue", nil))
		if done := must(service.RunOnce(ctx, nil)); done.Sent != 1 {
			t.Errorf("prompt %d was not sent: %+v", n, done)
		}
	}
	clock.elapsed.Add(int64(time.Minute))
	for range 2 {
		if done := must(service.RunOnce(ctx, nil)); done.Delivered != 1 {
			t.Errorf("these prompts stay: %+v", must(service.List(ctx, "w", "ses_1")))
		}
	}
}
