package records

import (
	"encoding/json"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
	"github.com/tundish-go/tundish/cmd/internal/domain/session"
)

// Releases up to 0.9.0 saved the mail of a turn in turnFolder, and mail that may have gone off the screen in
// replayFolder. It counts as saved mail until Store.EditSavedMail moves it to the current file.

// dropEarlierText converts a delivery that 0.10.0 has saved with its text. That release also repeated the received mail of
// a failed turn, which now needs only the line that the rules add for it.
func dropEarlierText(d *receipts.Delivery) {
	if len(d.Parts) == 0 {
		d.Fingerprint = receipts.FingerprintOf(d.FirstLine)
	}

	switch {
	case d.EarlierText == "":
	case len(d.Items) > 0:
		d.EarlierText = ""
		if d.IsReceived && d.Cause == receipts.FailedTurn {
			d.Cause = ""
		}
	case d.FirstLine == "": // it has come from 0.9.0, and has not been printed since
		d.IsLostWithTurn = true
	}
}

// turnCountsSuffix ends the name of the file with the counts of a turn's mail. The oldest releases have none.
const turnCountsSuffix = ".json"

func (r *Store) turnPath(s *session.Session) string {
	return r.path(turnFolder, conversationFile(s.Host, s.Conversation))
}

func (r *Store) earlierSavedMail(s *session.Session) receipts.Mail {
	if s.HasCurrentMailFiles {
		return nil
	}
	return append(r.earlierTurnMail(s), r.earlierReplays(s)...)
}

// earlierTurnMail reads a file whose modification time is that of its last delivery. It is empty if there were only jobs.
func (r *Store) earlierTurnMail(s *session.Session) receipts.Mail {
	path := r.turnPath(s)
	deliveredAt := modTime(path)
	if deliveredAt.IsZero() {
		return nil
	}
	var counts struct {
		Repeats int  `json:"repeats"`
		Carried bool `json:"carried"` // from a failed turn of the previous conversation
	}
	_ = json.Unmarshal([]byte(r.cachedText(path+turnCountsSuffix)), &counts) // without the file, all counts are zero

	d := receipts.Delivery{
		Content:  receipts.Content{IsAboutJobs: true},
		Printing: receipts.Printing{At: deliveredAt, Transcript: s.Transcript, IsReceived: true, MayFail: true, IsLostWithTurn: true},
		Failures: counts.Repeats,
	}
	if text := r.cachedText(path); text != "" {
		d.Content = receipts.Content{EarlierText: text}
	}
	if counts.Carried {
		d.Cause = receipts.FailedTurn
	}
	return receipts.Mail{d}
}

func (r *Store) earlierReplays(s *session.Session) (mail receipts.Mail) {
	path := r.path(replayFolder, s.Key)
	if modTime(path).IsZero() {
		return nil
	}
	var replays []struct {
		At    time.Time `json:"at"`
		Text  string    `json:"text"`
		IsDue bool      `json:"again"`
	}
	_ = json.Unmarshal([]byte(r.cachedText(path)), &replays) // a damaged file has none

	for _, replay := range replays {
		d := receipts.Delivery{
			Content:  receipts.Content{EarlierText: replay.Text},
			Printing: receipts.Printing{At: replay.At, IsReceived: true, MayBeUnseen: true},
		}
		if replay.IsDue {
			d.Cause = receipts.OffScreen
		}
		mail = append(mail, d)
	}
	return mail
}

func (r *Store) removeEarlierSavedMail(s *session.Session) {
	if s.HasCurrentMailFiles {
		return
	}
	for _, path := range []string{r.turnPath(s), r.turnPath(s) + turnCountsSuffix, r.path(replayFolder, s.Key)} {
		_ = remove(path) // few sessions have them
	}
}
