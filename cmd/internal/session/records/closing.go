package records

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
)

// ClosingSessions returns the closing sessions, with their pushes. They are closed, but the poller has yet
// to find or confirm their last pushes (WATCH-14.7).
func (r *Store) ClosingSessions() []*session.Session { return r.list(closingFolder, r.readWithPushes) }

// ClosingRecord returns the stored record of a closing session's conversation, or nil.
func (r *Store) ClosingRecord(s *session.Session) *session.Session {
	return r.readWithPushes(r.closingPath(s))
}

// SaveClosing stores a session as closing. The caller must hold the store's lock.
func (r *Store) SaveClosing(s *session.Session) error {
	return r.replace(r.closingPath(s), textWithPushes(s))
}

// RemoveClosing removes the record that SaveClosing has stored. The caller must hold the store's
// lock.
func (r *Store) RemoveClosing(s *session.Session) error {
	return r.WrapError(os.RemoveAll(r.closingPath(s)))
}

// closingPath returns the path of a closing record. A conversation has at most one.
func (r *Store) closingPath(s *session.Session) string {
	return r.path(closingFolder, filepath.Base(r.WorkFile(s)))
}

// textWithPushes encodes a record and its pushes as one file.
func textWithPushes(s *session.Session) []byte {
	return slices.Concat(head(s), body(s), pushesText(s.Pushes))
}

// readWithPushes returns the record in a file that textWithPushes has encoded, or nil.
func (r *Store) readWithPushes(path string) *session.Session {
	text := readText(path)
	s := r.withRealServer(parse(text))
	if s != nil {
		s.Pushes = r.resolvePushes(parsePushes(text))
	}
	return s
}
