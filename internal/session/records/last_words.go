package records

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/tundish-go/tundish/internal/domain/session"
)

// lastWordsPath returns the file of a session's last words. They are not in the record itself, which every
// hook reads, and of which copies are kept. The next session of an automatic name overwrites them.
func (r *Store) lastWordsPath(s *session.Session) string {
	if s.HasOwnName() {
		return r.path(lastWordsFolder, hash(s.Name))
	}
	return r.path(lastWordsFolder, ID(s))
}

// LastWords returns the words that are stored for a session's current conversation.
func (r *Store) LastWords(s *session.Session) session.LastWords {
	path := r.lastWordsPath(s)
	conversation, text, _ := strings.Cut(r.cachedText(path), "\n")
	if conversation != hash(s.Conversation) {
		return session.LastWords{}
	}
	return session.LastWords{Text: text, At: modTime(path)}
}

// SetLastWords replaces a session's last words, or removes them if text is empty. It needs no lock. If it
// fails, none are shown.
func (r *Store) SetLastWords(s *session.Session, text string) {
	path := r.lastWordsPath(s)
	if exists(path) { // truncating the file instead would make some file systems flush it
		_ = remove(path)
	}
	if text != "" {
		_ = os.MkdirAll(filepath.Dir(path), 0o700)
		_ = os.WriteFile(path, []byte(hash(s.Conversation)+"\n"+text), 0o600)
	}
}
