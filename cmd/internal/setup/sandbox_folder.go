package setup

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/tundish-go/tundish/adapters/config"
	"github.com/tundish-go/tundish/cmd/internal/session/reconcile"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/lib/home"
)

// AgentInbox describes how agents reach a database, including the folder that their sandbox must
// make writable. If no folder can safely be made writable, in.Folder is empty and closed gives the
// reason (SES-2).
func AgentInbox(db Database, place settings.Place, binary string) (in settings.Inbox, closed string) {
	in = settings.Inbox{Binary: binary, Flags: db.GlobalFlags()}
	_, database, err := db.Configuration()
	switch {
	case err != nil:
		return in, err.Error()
	case address.Is(database):
		return in, "the database is on a server"
	}
	folder := filepath.Dir(address.FullLabel(database))
	if why := whyNotOpenable(folder, filepath.Base(database), reservedPaths(place)); why != "" {
		return in, folder + " is not opened: " + why + "; give the database a folder of its own"
	}
	in.Folder, in.Reads = folder, pathsToRead(db, place, binary)
	return in, ""
}

// pathsToRead returns what an agent's command reads besides the database: the records that name its sender,
// the programs, and the configuration if there is one.
func pathsToRead(db Database, place settings.Place, binary string) []string {
	paths := []string{filepath.Join(place.Home, records.Root)}
	if filepath.IsAbs(binary) {
		paths = append(paths, filepath.Dir(binary))
	}
	file, _ := db.ConfigurationFile() // the caller has read it
	if _, err := os.Stat(file); err == nil {
		paths = append(paths, address.FullLabel(file))
	}
	return paths
}

// reservedPaths returns the paths that must never become writable in a sandbox, even while they are empty
// or do not exist.
func reservedPaths(place settings.Place) []string {
	configuration, _ := config.UnderHome("~/.config/tundish", home.Folder)
	paths := append(filepath.SplitList(place.Getenv("PATH")), configuration, os.TempDir(), filepath.Join(place.Home, records.Root))
	paths = append(paths, reconcile.CommonFolders(place.Home)...)
	for _, h := range settings.All() {
		paths = append(paths, h.Path(place.ForUser()), h.Path(place.ForProject()))
	}
	return paths
}

// whyNotOpenable returns why a sandbox may not write to the folder of a database, or "" if the folder holds
// only the database and its companion files.
func whyNotOpenable(folder, database string, reserved []string) string {
	if strings.ContainsAny(folder, "*?[") {
		return "a host would take its name for a pattern"
	}
	entries, err := os.ReadDir(folder)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "it cannot be listed"
	}

	companions := regexp.MustCompile(`^(|-wal|-shm|-journal|-wake|\..*\.part)$`)
	copies := regexp.MustCompile(`^(\.db)?\.(before-restore|damaged|old-)`)
	for _, entry := range entries {
		name := entry.Name()
		afterName, sameName := strings.CutPrefix(name, database)
		afterStem, sameStem := strings.CutPrefix(name, strings.TrimSuffix(database, ".db"))
		switch {
		case entry.Type()&fs.ModeSymlink != 0:
			return name + " is a symbolic link"
		case sameName && companions.MatchString(afterName), sameStem && copies.MatchString(afterStem):
		case name == "web.key", name == "metrics.token", name == ".DS_Store":
		case strings.HasPrefix(name, "postgres") && strings.HasSuffix(name, "-wake"):
		case isEmptyHiddenFolder(filepath.Join(folder, name)):
		default:
			return "it also holds " + name
		}
	}

	for _, path := range reserved {
		if path == folder {
			return "other programs keep files there"
		}
		if settings.Within(path, folder) {
			return "it would also contain " + path
		}
	}
	return ""
}

// isEmptyHiddenFolder reports whether a path is a hidden folder with nothing in it. Codex's sandbox
// creates such a .git folder in each folder that it makes writable.
func isEmptyHiddenFolder(path string) bool {
	entries, err := os.ReadDir(path)
	return strings.HasPrefix(filepath.Base(path), ".") && err == nil && len(entries) == 0
}
