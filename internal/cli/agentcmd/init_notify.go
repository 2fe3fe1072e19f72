package agentcmd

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

// allowScriptEditor is the step without which osascript shows nothing on a new Mac, and still succeeds.
const allowScriptEditor = `run the line display notification "test" once in Script Editor, and allow its notifications`

// desktopCommand returns the program that shows a notification on this desktop, and how the
// configuration calls it. The program is empty if there is no desktop.
func desktopCommand(getenv func(string) string) (program, script string) {
	switch {
	case runtime.GOOS == "darwin" && getenv("SSH_CONNECTION") == "":
		return "osascript", `osascript -e "on run a" -e "display notification (item 1 of a)" -e "end run" "$TUNDISH_TEXT"`
	case getenv("DISPLAY") != "" || getenv("WAYLAND_DISPLAY") != "":
		return "notify-send", `notify-send -- "$TUNDISH_TEXT"` // as the summary, which has no markup
	}
	return "", ""
}

// offerNotifications asks on a terminal whether to name the desktop's command in the user's
// configuration. It does not ask if that has the key, even without a value (NOTIFY-6).
func (s *setup) offerNotifications() error {
	program, script := desktopCommand(s.env.Getenv)
	if _, err := exec.LookPath(program); err != nil || s.yes || s.remove || !s.env.CanAsk() {
		return nil //nolint:nilerr // there is nothing to offer
	}
	path, _ := s.env.UserFile() // without a home folder, it cannot be read
	text, err := os.ReadFile(path)
	if regexp.MustCompile(`(?m)^notify:`).Match(text) || s.env.Flush() != nil ||
		s.env.Confirm(false, "Show a desktop notification when an agent is stuck on you? That adds %s to %s.", program, path) != nil {
		return nil
	}
	if errors.Is(err, fs.ErrNotExist) {
		text, err = []byte("format: 1"), os.MkdirAll(filepath.Dir(path), 0o700)
	}
	if err == nil {
		err = s.appendSetting(path, text, "\nnotify:\n  command: [sh, -c, '"+script+"']\n")
	}
	if err != nil {
		return &domain.Error{Code: domain.IO, Text: "notifications were not turned on", Err: err, Remedy: `see "Get notified" in tundish docs how-to-web`}
	}
	s.env.Print("wrote %s; tundish doctor sends a test notification\n", path)
	if program == "osascript" {
		s.env.Print("  to do: %s\n", allowScriptEditor)
	}
	return nil
}

// appendSetting adds lines to the text of a configuration. It takes them back if that breaks it.
func (s *setup) appendSetting(path string, text []byte, lines string) error {
	if err := os.WriteFile(path, append(slices.Clip(text), lines...), 0o600); err != nil {
		return err
	}
	if _, err := s.env.NotifySettings(); err != nil {
		return errors.Join(err, os.WriteFile(path, text, 0o600))
	}
	return nil
}
