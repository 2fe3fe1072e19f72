package setup

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"

	"github.com/tundish-go/tundish/domain"
)

// AllowScriptEditor is a step that users of a new Mac must take. Until then, osascript succeeds but shows
// nothing.
const AllowScriptEditor = `run the line display notification "test" once in Script Editor, and allow its notifications`

// notificationCommand returns the program that shows a notification on this desktop, and the shell script
// that calls it. Both are empty if there is no desktop.
func notificationCommand(getenv func(string) string) (program, script string) {
	switch {
	case runtime.GOOS == "darwin" && getenv("SSH_CONNECTION") == "":
		return "osascript", `osascript -e "on run a" -e "display notification (item 1 of a)" -e "end run" "$TUNDISH_TEXT"`
	case getenv("DISPLAY") != "" || getenv("WAYLAND_DISPLAY") != "":
		return "notify-send", `notify-send -- "$TUNDISH_TEXT"` // as the summary, which has no markup
	}
	return "", ""
}

// Notifications is the offer to show a desktop notification when an agent needs the user.
type Notifications struct {
	Program string // shows them
	Path    string // the user's configuration, which would name the program
	ToDo    string // what the user must still do afterward; may be empty

	script string
	db     Database
}

// OfferNotifications returns nil if this machine has no desktop, or if the user's configuration has the key
// notify, even without a value (NOTIFY-6).
func OfferNotifications(deps Deps) *Notifications {
	program, script := notificationCommand(deps.Getenv)
	if _, err := exec.LookPath(program); err != nil {
		return nil
	}
	path, _ := deps.Database.UserFile() // TurnOn reports a file that cannot be read
	if text, _ := os.ReadFile(path); regexp.MustCompile(`(?m)^notify:`).Match(text) {
		return nil
	}

	offer := &Notifications{Program: program, Path: path, script: script, db: deps.Database}
	if program == "osascript" {
		offer.ToDo = AllowScriptEditor
	}
	return offer
}

// TurnOn adds the program to the user's configuration.
func (n *Notifications) TurnOn() error {
	if err := n.appendSetting("\nnotify:\n  command: [sh, -c, '" + n.script + "']\n"); err != nil {
		return &domain.Error{Code: domain.IO, Text: "notifications were not turned on", Err: err, Remedy: `see "Get notified" in tundish docs how-to-web`}
	}
	return nil
}

// appendSetting adds lines to the configuration. It takes them back if they make it invalid.
func (n *Notifications) appendSetting(lines string) error {
	text, err := os.ReadFile(n.Path)
	if errors.Is(err, fs.ErrNotExist) {
		text = []byte("format: 1")
		err = os.MkdirAll(filepath.Dir(n.Path), 0o700)
	}
	if err != nil {
		return err
	}

	if err := os.WriteFile(n.Path, append(slices.Clip(text), lines...), 0o600); err != nil {
		return err
	}
	if _, err := n.db.NotifySettings(); err != nil {
		return errors.Join(err, os.WriteFile(n.Path, text, 0o600))
	}
	return nil
}
