package session

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/host"
)

// withPlugin returns a session of opencode that is in a turn, and its name.
func withPlugin(t *testing.T) (w *window, name string) {
	d := newDesk(t)
	w = d.start("opencode", d.clone("app", "me/app", "main"))
	w.fire("chat.message")
	return w, w.Records.ByConversation("opencode", w.hook.Input.Conversation).Name
}

// Rules: RCPT-7.2
func TestItemsThatAPluginHasNotSeenStoredAreOnlyNamed(t *testing.T) {
	w, name := withPlugin(t)
	w.send(name, "push the branch")
	w.publish("other", "secret")
	w.has(w.fire("chat.message"), "push the branch")
	_, err := w.inbox.Purge(t.Context(), app.Purge{Queue: "other"})
	w.must(err)

	w.hook.Input.UnconfirmedItems = []int64{1, 2, 1}
	line := w.fire("chat.message")
	if w.has(line, "may not have reached you (item 1)"); strings.Contains(line, "push the branch") {
		t.Errorf("the text is repeated: %s", line)
	}

	w.hook.Input.UnconfirmedItems = []int64{2}
	w.isEmpty(w.fire("chat.message"))
}

// Rules: RCPT-7.2
func TestAPluginIsToldWhichItemsItHasGot(t *testing.T) {
	w, name := withPlugin(t)
	w.share(1, 1, name)
	w.send(name, "letter")

	notes := ""
	d := PullHook{Hook: w.hook, Pull: app.Pull{Due: true, MaxBytes: host.MaxTextBytes}, Out: io.Discard}
	d.Note = func(format string, args ...any) { notes += fmt.Sprintf(format+";", args...) }
	d.Event, _ = d.Host.Event("chat.message")
	d.Input.ListsItems = true
	pulled, err := w.Deliver(t.Context(), w.inbox, d)
	if err != nil || pulled.Delivered != 2 || notes != "delivered item 2;" {
		t.Errorf("of %d items, it is told %q (%v)", pulled.Delivered, notes, err)
	}
}

// Rules: HOOK-5.4
func TestAHookThatTakesNoTextEndsTheTurnAndLeavesTheMail(t *testing.T) {
	w, name := withPlugin(t)
	w.ask(name)
	w.has(w.fire("tool.execute.after"), "migration")
	w.send(name, "later mail")

	w.hook.Input.TakesNoText = true
	w.isEmpty(w.fire("tool.execute.after") + w.fire("session.idle"))
	if w.Records.ByConversation("opencode", w.hook.Input.Conversation).Working {
		t.Error("the session still counts as working")
	}

	w.hook.Input.TakesNoText = false
	w.has(w.fire("chat.message"), "later mail")
}
