package app_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/tundish-go/tundish/app"
)

// A file has SetWriteDeadline and refuses it. So does the os.Stdout of most programs.
func TestPullWritesToAFileWithoutDeadlines(t *testing.T) {
	h := newHouse(t)
	h.subscribe("s", "a", rules(""))
	h.publish("q", "1")
	file, err := os.Create(filepath.Join(t.TempDir(), "mail"))
	h.must(err)
	defer file.Close()
	_, err = h.Pull(t.Context(), app.Pull{Subscription: "s", Subscriber: "a"}, file)
	h.must(err)
	text, err := os.ReadFile(file.Name())
	h.must(err)
	h.want(string(text), line("s", "a", 1, 0, 0, 0, 0, 0, 0), "[q#1] 1")
}
