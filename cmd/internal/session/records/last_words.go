package records

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
)

// lastWordsPath returns the file of a session's last words. They are not in the record itself, which every
// hook reads, and of which copies are kept. The next session of an automatic name overwrites them.
func (r *Store) lastWordsPath(s *session.Session) string {
	if s.HasOwnName() {
		return r.path(lastWordsFolder, hash(s.Name))
	}
	return r.path(lastWordsFolder, ID(s))
}

// forUserMark ends the words of each turn of the user's work in the file. Words have no such character.
const forUserMark = "\x00"

// LastWords returns the words that are stored for a session's current conversation.
func (r *Store) LastWords(s *session.Session) session.LastWords {
	path := r.lastWordsPath(s)
	conversation, text, _ := strings.Cut(r.cachedText(path), "\n")
	if conversation != hash(s.Conversation) {
		return session.LastWords{}
	}
	text, isForUser := strings.CutSuffix(text, forUserMark)
	all := strings.Split(text, forUserMark)
	return session.LastWords{Text: all[len(all)-1], At: modTime(path), IsForUser: isForUser, Earlier: all[:len(all)-1]}
}

// SetLastWords replaces a session's last words, or removes them if they are empty. It needs no lock. If
// it fails, none are shown.
func (r *Store) SetLastWords(s *session.Session, words session.LastWords) {
	path := r.lastWordsPath(s)
	if exists(path) { // truncating the file instead would make some file systems flush it
		_ = remove(path)
	}
	if words.Text != "" {
		text := strings.Join(append(slices.Clip(words.Earlier), words.Text), forUserMark)
		if words.IsForUser {
			text += forUserMark
		}
		_ = os.MkdirAll(filepath.Dir(path), 0o700)
		_ = os.WriteFile(path, []byte(hash(s.Conversation)+"\n"+text), 0o600)
	}
}
