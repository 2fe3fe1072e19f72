package records

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/domain/stops"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Task returns the task of a session's current conversation. It ends with the session's process.
func (r *Store) Task(s *session.Session) stops.Task {
	f := strings.Fields(r.cachedText(r.path(tasksFolder, ID(s))))
	if len(f) < 12 || f[0] != hash(s.Conversation) {
		return stops.Task{}
	}
	f = append(f, "0", "0", "0", "true", "false", "0") // a line that was saved before 0.7.0 ends before these
	return stops.Task{
		GivenAt: number(f[1]), EndedAt: number(f[2]), WasLeft: f[3] == "true", IsOvertaken: f[4] == "true",
		BeganAt: number(f[5]), FollowsPass: f[6] == "true", Ends: number(f[7]), SaidAt: number(f[8]),
		Commands: number(f[9]), Rounds: number(f[10]), // the stored line has an unused field after this
		IdleSince: number(f[12]), Awaited: time.Duration(number(f[13])) * time.Second, Cause: stops.Origin(number(f[14])),
		IsPrompted: f[15] == "true", EndsReminder: f[16] == "true", RemindedAt: number(f[17]),
	}
}

// SetTask replaces a session's task. Its line has a fixed length, so it is overwritten in place, and needs no
// lock. If that fails, the user may not be told of a stop.
func (r *Store) SetTask(s *session.Session, t stops.Task) {
	overwrite(r.path(tasksFolder, ID(s)), fmt.Appendf(nil, "%s %017d %017d %5t %5t %017d %5t %09d %017d %09d %09d false %017d %012d %02d %5t %5t %017d\n",
		hash(s.Conversation), t.GivenAt, t.EndedAt, t.WasLeft, t.IsOvertaken, t.BeganAt, t.FollowsPass, t.Ends, t.SaidAt,
		t.Commands, t.Rounds, t.IdleSince, int64(t.Awaited.Seconds()), t.Cause, t.IsPrompted, t.EndsReminder, t.RemindedAt))
}

// UserAt returns the Unix microsecond at which the user last gave work to any session, or 0.
func (r *Store) UserAt() int64 { return number(r.read(userAtFile)) }

// SetUserAt replaces the result of UserAt. It needs no lock.
func (r *Store) SetUserAt(at int64) { overwrite(r.file(userAtFile), fmt.Appendf(nil, "%017d", at)) }

// sendingTime is how long the storing of a message may take.
const sendingTime = time.Minute

// MarkAsUsers records that the user is about to send a message, at a Unix second of the inbox's clock. The
// message itself cannot say so, because a script sends under the same name.
func (r *Store) MarkAsUsers(text string, now int64) {
	overwrite(r.path(fromUserFolder, hash(text)), strconv.AppendInt(nil, now, 10))
}

// IsUsers reports whether MarkAsUsers was called for a message that was stored at a Unix second. The mail
// copy of a withheld answer is stored later, but within sendingTime.
func (r *Store) IsUsers(message inbox.Message, sentAt int64) bool {
	markedAt := number(readText(r.path(fromUserFolder, hash(message.Text))))
	return time.Unix(sentAt, 0).Sub(time.Unix(markedAt, 0)).Abs() <= sendingTime
}

// EarliestSendTime converts the Unix second at which the inbox stored one of the user's messages to this machine's
// clock, and rounds it down. A mark's file has the same moment by both clocks: in its text, and as its own time. The
// result is zero if the message has no mark.
func (r *Store) EarliestSendTime(message inbox.Message, sentAt int64) time.Time {
	path := r.path(fromUserFolder, hash(message.Text))
	info, err := os.Stat(path)
	if err != nil {
		return time.Time{}
	}
	markedAt := number(readText(path))
	return info.ModTime().Add(time.Duration(sentAt-markedAt-1) * time.Second)
}

// overwrite writes the beginning of a file, which it creates if necessary. It does not truncate the file,
// because some file systems would then flush it.
func overwrite(path string, text []byte) {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600)
	if os.IsNotExist(err) && os.MkdirAll(filepath.Dir(path), 0o700) == nil {
		file, err = os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600)
	}
	if err == nil {
		_, _ = file.Write(text)
		_ = file.Close()
	}
}
