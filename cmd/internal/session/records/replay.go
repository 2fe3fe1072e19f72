package records

import (
	"context"
	"encoding/json"
	"os"
	"slices"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Some hosts keep conversations running off the screen, and mail may be delivered to one of those.
// So the store saves what a session has received since its user last typed. If it turns out that
// the user had left that conversation, the new conversation gets the same texts (SES-7).

// savedDelivery is the text of a delivery.
type savedDelivery struct {
	At    time.Time `json:"at"`
	Text  string    `json:"text"`
	Again bool      `json:"again"` // the delivery must be repeated
}

func (r *Store) savedDeliveries(s *session.Session) (all []savedDelivery) {
	text, _ := os.ReadFile(r.path(replayFolder, s.Key))
	_ = json.Unmarshal(text, &all) // without the file there are none
	return all
}

func (r *Store) saveDeliveries(s *session.Session, all []savedDelivery) error {
	text, err := json.Marshal(all[max(0, len(all)-inbox.MaxWakes):])
	if err != nil {
		return err
	}
	return r.replace(r.path(replayFolder, s.Key), text)
}

// SaveForReplay saves the text of a delivery, in case it must be repeated.
func (r *Store) SaveForReplay(ctx context.Context, s *session.Session, text string) error {
	return r.WithLock(ctx, func(context.Context) error {
		return r.saveDeliveries(s, append(r.savedDeliveries(s), savedDelivery{At: time.Now(), Text: text}))
	})
}

// DropReplay removes the saved deliveries, once the user has seen them.
func (r *Store) DropReplay(s *session.Session) { _ = os.Remove(r.path(replayFolder, s.Key)) }

// ScheduleReplay must be called when a session has switched to a conversation that the user opened
// at the time opened. The saved deliveries since then went to a conversation off the screen, so it
// marks them for Replay. It drops earlier ones that are not marked yet. If opened is zero, it marks
// all. It reports whether there is anything to repeat.
func (r *Store) ScheduleReplay(s *session.Session, opened time.Time) bool {
	all := slices.DeleteFunc(r.savedDeliveries(s), func(p savedDelivery) bool { return !p.Again && p.At.Before(opened) })
	for i := range all {
		all[i].Again = true
	}
	return r.saveDeliveries(s, all) == nil && len(all) > 0
}

// Replay passes the next marked deliveries to write as one text: at least one, and more while they
// fit into size bytes. It sets s.Replay to whether any are left.
func (r *Store) Replay(s *session.Session, size int, write func(text string) error) error {
	all, text := r.savedDeliveries(s), ""
	for len(all) > 0 && all[0].Again {
		if text != "" && len(text)+len(all[0].Text) > size {
			break
		}
		text, all = text+all[0].Text, all[1:]
	}
	if err := write(text); err != nil {
		return err
	}
	s.Replay = len(all) > 0 && all[0].Again
	return r.saveDeliveries(s, all)
}
