package records

import (
	"encoding/json"
	"os"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/domain"
)

// The mail of a turn is saved until a turn succeeds. If an error ends the turn, the mail is
// delivered again, even if the conversation is resumed much later (WAKE-10). One file has the text,
// and its modification time is that of the last delivery. Earlier releases know only that file, so
// the counts are in a second one with this suffix.
const countsSuffix = ".json"

func (r *Store) turnPath(s *session.Session) string {
	return r.path(turnFolder, conversationFile(s.Host, s.Conversation))
}

// TurnMail describes the mail that is saved for a session's turn.
func (r *Store) TurnMail(s *session.Session) (mail session.TurnMail) {
	mail.Delivered = modTime(r.turnPath(s))
	if !mail.Delivered.IsZero() {
		_ = json.Unmarshal([]byte(r.cachedText(r.turnPath(s)+countsSuffix)), &mail) // without the file, all counts are zero
	}
	return mail
}

// TurnText returns the text of the mail that is saved for a session's turn.
func (r *Store) TurnText(s *session.Session) string { return readText(r.turnPath(s)) }

// SetTurnMail replaces the saved mail, and sets its time of delivery to now. If that fails, the
// mail cannot be repeated.
func (r *Store) SetTurnMail(s *session.Session, mail session.TurnMail, text string) {
	path := r.turnPath(s)
	_ = os.WriteFile(path+countsSuffix, []byte(domain.JSON(mail)), 0o600)
	_ = os.WriteFile(path, []byte(text), 0o600)
	_ = os.Chtimes(path, time.Time{}, time.Now()) // the clock that stamps files lags by some milliseconds
}

// DropTurnMail removes the mail that is saved for a session's turn.
func (r *Store) DropTurnMail(s *session.Session) {
	if path := r.turnPath(s); !modTime(path).IsZero() { // one system call, whereas a failing removal takes two
		_ = remove(path)
		_ = remove(path + countsSuffix)
	}
}
