package app

import (
	"context"
	"io"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// An answer that a command waits for is stored twice: as an item that no pull delivers,
// and as a scheduled message. If the command takes the answer in time, it removes the
// scheduled message. Otherwise the next pull or publish releases that message as
// ordinary mail, and removes the item (MSG-5).

// holdAnswer keeps an answer for the command that waits for it, if there is such a command
// and this is the first answer.
func holdAnswer(tx storage.Writer, to, key string, asked inbox.Message, answer *inbox.Message, now int64) error {
	until := asked.HoldAnswer(now)
	if until == 0 {
		return nil
	}
	box, err := inbox.Mailbox(to)
	if err != nil {
		return err
	}
	if answered, err := hasAnswer(tx, box, key, answer.Re); err != nil || answered {
		return err
	}
	_, err = tx.Schedule(inbox.Scheduled{Queue: box, Key: &key, Payload: answer.JSON(), At: until, MadeAt: now, Delayed: true})
	answer.Held = until
	return err
}

func hasAnswer(r storage.Reader, box, key string, message int64) (found bool, err error) {
	err = answersTo(r, box, key, message, func(inbox.Item, inbox.Message) bool {
		found = true
		return false
	})
	return found, err
}

// answersTo calls yield with each answer to a message until yield returns false.
func answersTo(r storage.Reader, box, key string, message int64, yield func(inbox.Item, inbox.Message) bool) error {
	return r.Scan(storage.Scan{Queue: box, Key: &key, After: message}, func(item inbox.Item) (bool, error) {
		answer, ok := inbox.ParseMessage(box, item.Payload)
		return !ok || answer.Re != message || yield(item, answer), nil
	})
}

// heldAnswer finds the answer that was kept for the command that asked. If there is none,
// the item has id 0.
func heldAnswer(r storage.Reader, box, key string, question int64) (held inbox.Item, answer inbox.Message, err error) {
	err = answersTo(r, box, key, question, func(item inbox.Item, m inbox.Message) bool {
		if m.Held != 0 {
			held, answer = item, m
		}
		return m.Held == 0
	})
	return held, answer, err
}

// scheduledCopy returns the number of the scheduled message with the same answer, or 0 if
// it was released or taken.
func scheduledCopy(r storage.Reader, box string, answer inbox.Message) (number int64, err error) {
	err = r.Scheduled(storage.ScheduleQuery{Queue: box}, func(s inbox.Scheduled) (bool, error) {
		if m, ok := inbox.ParseMessage(box, s.Payload); ok && m.Re == answer.Re && m.From == answer.From {
			number = s.Number
		}
		return number == 0, nil
	})
	return number, err
}

// TakeAnswer writes the answer to a question to w, and returns who answered, or "" if there
// was no answer. form returns what is written; nil means the text and a newline. The question
// was sent with Wait. As in a pull, the text is written before the commit: if the process is
// killed in between, the answer also arrives as mail (MSG-5).
func (in *Inbox) TakeAnswer(
	ctx context.Context, question Sent, w io.Writer, form func(from, text string) []byte,
) (from string, err error) {
	if form == nil {
		form = func(_, text string) []byte { return []byte(text + "\n") }
	}
	box, err := inbox.Mailbox(question.From)
	if err != nil {
		return "", err
	}
	key := inbox.ConversationKey(inbox.Item{ID: question.ID})
	var number int64
	var held inbox.Item
	var answer inbox.Message
	look := func(r storage.Reader) (err error) {
		number = 0
		if held, answer, err = heldAnswer(r, box, key, question.ID); err == nil && held.ID != 0 {
			number, err = scheduledCopy(r, box, answer)
		}
		return err
	}
	if err := in.store.View(ctx, look); err != nil || number == 0 {
		return "", err
	}
	err = in.store.Update(ctx, func(tx storage.Writer) error {
		if err := look(tx); err != nil || number == 0 {
			return err
		}
		if err := tx.Unschedule([]int64{number}); err != nil {
			return err
		}
		now := in.now()
		if err := messageDone(tx, held, question.From, now); err != nil {
			return err
		}
		if _, err := tx.NextPull(question.From, now); err != nil { // it is a delivery too
			return err
		}
		return write(ctx, w, form(answer.From, inbox.Strip(answer.Text)))
	})
	if err != nil || number == 0 {
		return "", err
	}
	return answer.From, nil
}

// releasedAnswer removes the item of an answer whose scheduled message is released, so
// that lists show the answer once.
func releasedAnswer(tx storage.Writer, s inbox.Scheduled) error {
	copied, ok := inbox.ParseMessage(s.Queue, s.Payload)
	if !ok || copied.Re == 0 || s.Key == nil {
		return nil
	}
	held, answer, err := heldAnswer(tx, s.Queue, *s.Key, copied.Re)
	if err != nil || held.ID == 0 || answer.From != copied.From || answer.Text != copied.Text {
		return err
	}
	return tx.Remove(s.Queue, []int64{held.ID})
}
