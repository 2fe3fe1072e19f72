//go:build unix

package librarytest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"syscall"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/internal/test/short"
)

// These jobs create the file began, and then run until the file finish exists. slowJob is a statement for a handler.
const (
	slowScript = "touch began; until [ -e finish ]; do sleep 0.1; done"
	slowJob    = `if err := exec.CommandContext(ctx, "sh", "-c", "` + slowScript + `").Run(); err != nil { return err }; `
)

const readmeProgram = `package main

import ("context"; "fmt"; "os"; "os/exec"; "os/signal"; "syscall"; "github.com/tundish-go/tundish")

func main() { if err := work(context.Background()); err != nil { panic(err) } }

func work(ctx context.Context) error { %s }
`

// Rules: LIB-2.4, OUT-10.1
func TestExamplesFinishTheirWorkAfterSIGTERM(t *testing.T) {
	short.Skip(t)
	eachEdition(t, testWorkAfterSIGTERM)
}

func testWorkAfterSIGTERM(t *testing.T, docs edition) {
	t.Run("the guide's worker", func(t *testing.T) {
		program := buildGuide(t, docs, `"os"`, `"os"; "os/exec"`, `log.Printf("item %d, attempt`, slowJob+`log.Printf("item %d, attempt`)
		folder := t.TempDir()
		box := open(t, filepath.Join(folder, "jobs.db"))
		must(box.Publish(t.Context(), message("github", `{"action": "opened"}`)))

		terminateDuringJob(t, program, folder)
		equal(t, "unfinished jobs", payloads(t, box, app.List{Queue: "github", Unacked: true}), nil)
	})

	t.Run("the README's worker", func(t *testing.T) {
		block := regexp.MustCompile("(?s)```go\n(.*?)```").FindStringSubmatch(docs.read(t, "README.md"))[1]
		program := buildExample(t, fmt.Sprintf(readmeProgram, block), "_ context", "ctx context", "_, err := fmt", slowJob+"_, err := fmt")
		folder := t.TempDir()
		box := open(t, filepath.Join(folder, "jobs.db"))

		terminateDuringJob(t, program, folder)
		equal(t, "unfinished jobs", payloads(t, box, app.List{Queue: "emails", Unacked: true}), nil)
	})

	t.Run("the chat's back end", func(t *testing.T) {
		source := docs.read(t, "example_outbox_test.go")
		program := buildExample(t, source, "tundish_test", "main", "ExampleInbox_Outbox_chat", "main", ":8080", ":0")
		folder := t.TempDir()
		prompts := must(open(t, filepath.Join(folder, "jobs.db")).Outbox(outbox.Options{}))
		must(prompts.Accept(t.Context(), "web", "ses_1", "ann", "", "run the tests", nil))

		terminateDuringJob(t, program, folder)
		equal(t, "undelivered prompts", len(must(prompts.List(t.Context(), "web", "ses_1"))), 0)
	})
}

// terminateDuringJob runs a program on the folder's jobs.db, sends it SIGTERM during a slow job, and demands a clean exit.
func terminateDuringJob(t *testing.T, program, folder string) {
	const settings = "format: 1\ndatabase: jobs.db\noutbox: {routes: [{deliver: 'exec:sh receiver'}]}\n"
	check(os.WriteFile(filepath.Join(folder, "config.yml"), []byte(settings), 0o600))
	check(os.WriteFile(filepath.Join(folder, "receiver"), []byte(slowScript), 0o600))

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, "config.yml")
	cmd.Dir, cmd.Stderr = folder, t.Output()
	check(cmd.Start())

	for ctx.Err() == nil {
		if _, err := os.Stat(filepath.Join(folder, "began")); err == nil {
			check(cmd.Process.Signal(syscall.SIGTERM))
			break
		}
		time.Sleep(10 * time.Millisecond)
	}
	time.Sleep(time.Second) // time enough for the signal to cut the job off

	check(os.WriteFile(filepath.Join(folder, "finish"), nil, 0o600))
	equal(t, "its exit", cmd.Wait(), nil)
}
