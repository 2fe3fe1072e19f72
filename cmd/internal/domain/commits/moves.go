package commits

import (
	"path"
	"slices"
	"strings"
)

// This file decides whether a new file is an earlier one that a job has moved (WORK-8.18, WORK-8.19).

// suggestsSecret reports whether a base name is typical of secrets or local settings.
func suggestsSecret(base string) bool {
	name := strings.ToLower(base)
	words := []string{"auth", "cert", "conf", "cred", "env", "key", "local", "passw", "private", "secret", "setting", "token"}
	extensions := []string{".cfg", ".ini", ".json", ".p12", ".pem", ".pfx", ".properties", ".tfvars", ".toml", ".yaml", ".yml"}

	hasWord := slices.ContainsFunc(words, func(word string) bool { return strings.Contains(name, word) })
	hasPrefix := strings.HasPrefix(name, ".") || strings.HasPrefix(name, "id_")
	return hasWord || hasPrefix || slices.Contains(extensions, path.Ext(name))
}

// IsCommonName reports whether a base name is too common to link a new file with an ignored one that has vanished.
// isTracked says that a tracked file has that name too.
func IsCommonName(base string, isTracked bool) bool {
	isInCaches := base == ".gitignore" || base == "README.md" // as in those of pytest and uv, which jobs delete freely
	isEntryPoint := slices.Contains([]string{"index.js", "index.d.ts", "index.html", "index.css", "main.js", "main.css", "__init__.py"}, base)
	return isInCaches || isEntryPoint || isTracked && !suggestsSecret(base)
}

// StagedMoves returns the paths to which a job has moved tracked files, although git ignores those paths.
//
// Such a file has the content or the name of one that was removed. If several compete for one origin, none counts, since
// the job may have staged a whole folder of packages.
func (b Baseline) StagedMoves(changes []Change) []string {
	isCandidate := func(change Change) bool {
		return change.IsNew() && change.IsStaged && !change.IsDeleted && b.isHidden(change)
	}

	removed, added := map[likeness]int{}, map[likeness]int{}
	for _, change := range changes {
		base := path.Base(change.Path)
		if change.IsDeleted && !change.IsNew() {
			countLikenesses(removed, base, change.Old.Object)
		} else if isCandidate(change) {
			countLikenesses(added, base, change.New.Object)
		}
	}
	hasOrigin := func(like likeness) bool { return added[like] <= removed[like] }

	return pathsOf(changes, func(change Change) bool {
		base := path.Base(change.Path)
		switch {
		case !isCandidate(change), b.ignored[change.Path]:
			return false
		case hasOrigin(likeness{base: base, object: change.New.Object}):
			return true
		case suggestsSecret(base):
			return false
		}
		mayBeUsers := change.WasIgnored || IsWithin(change.Path, b.ignored)
		return hasOrigin(likeness{object: change.New.Object}) || !mayBeUsers && hasOrigin(likeness{base: base})
	})
}

// likeness is what two files share: their base name, their content, or both.
type likeness struct{ base, object string }

func countLikenesses(counts map[likeness]int, base, object string) {
	counts[likeness{base: base}]++
	counts[likeness{object: object}]++
	counts[likeness{base: base, object: object}]++
}
