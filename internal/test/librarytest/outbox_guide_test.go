package librarytest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/tundish-go/tundish/internal/test/short"
)

// backendClient calls the example's handlers, about a prompt whose send has an unknown outcome.
const backendClient = `package main

import ("context"; "encoding/json"; "errors"; "fmt"; "net/http"; "net/http/httptest"; "strings"; "time"
	"github.com/tundish-go/tundish/adapters/memory"; "github.com/tundish-go/tundish/app/outbox")

func main() {
	prompts, _ := outbox.New(outbox.Options{Store: memory.New().Open(), Config: outbox.Config{Cap: 1, VerifyDelay: time.Millisecond}})
	call := func(method, path string) string {
		w := httptest.NewRecorder()
		backend(prompts).ServeHTTP(w, httptest.NewRequest(method, "/web/s"+path, nil))
		fmt.Print(w.Code, " ")
		return strings.Trim(w.Body.String(), "\"\n")
	}
	fmt.Println(call("GET", ""))
	id := call("POST", "?id=1&text=hello")
	fmt.Println(call("POST", "?id=1&text=hello") == id)
	call("POST", "?id=2&text=more")
	hangUp := func(_ context.Context, workspace, session string, _ outbox.Entry) error { return outbox.Ambiguous(errors.New("lost")) }
	for range 2 { // the send, and the search for a verifier
		for !prompts.DeliverOnce(context.Background(), "web", "s", hangUp) {
		}
	}
	call("POST", "/"+id+"/retry")
	fmt.Println(call("POST", "/"+id+"/retry?resend=yes"))
	fmt.Println(call("DELETE", "/"+id))
	fmt.Println(call("DELETE", "/"+id))
}
`

func TestBackendOfTheOutboxExampleAsksBeforeItResends(t *testing.T) {
	short.Skip(t)
	eachEdition(t, func(t *testing.T, docs edition) {
		block := regexp.MustCompile("(?s)func backend.*").FindString(docs.read(t, "example_outbox_test.go"))
		source := filepath.Join(t.TempDir(), "main.go")
		check(os.WriteFile(source, []byte(backendClient+block), 0o600))
		out, err := exec.CommandContext(t.Context(), "go", "run", "-buildvcs=false", source).CombinedOutput()
		if want := "200 []\n200 200 true\n429 409 200 updated\n200 removed\n200 not found\n"; err != nil || string(out) != want {
			t.Errorf("%v\n%s", err, out)
		}
	})
}
