package sessionjobs

import (
	"slices"
	"strconv"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Question is a delivered message whose sender may still wait for the answer. It passes through the stages of a job,
// but is forgotten once the agent has been nudged (MSG-5.11).
type Question struct {
	Item  int64  `json:"item"`
	From  string `json:"from"`
	Since int64  `json:"since"` // when it was sent
	Stage Stage  `json:"stage,omitempty"`
}

// TakeQuestions returns the worker with the questions among some items that were delivered to it.
func (w Worker) TakeQuestions(delivered []inbox.Item) Worker {
	for _, item := range delivered {
		message, isMessage := inbox.ParseMessage(item.Queue, item.Payload)
		if isMessage && message.Until != 0 && !slices.Contains(w.QuestionIDs(), item.ID) {
			w.Questions = append(slices.Clip(w.Questions), Question{Item: item.ID, From: message.From, Since: item.CreatedAt})
		}
	}
	return w
}

// QuestionIDs returns the ids of the worker's questions.
func (w Worker) QuestionIDs() (ids []int64) {
	for _, question := range w.Questions {
		ids = append(ids, question.Item)
	}
	return ids
}

// WithoutQuestions returns the worker without the questions that have the given ids.
func (w Worker) WithoutQuestions(ids []int64) Worker {
	if len(ids) == 0 {
		return w
	}
	w.Questions = slices.DeleteFunc(slices.Clone(w.Questions), func(question Question) bool { return slices.Contains(ids, question.Item) })
	if len(w.Questions) == 0 {
		w.Questions = nil
	}
	if len(w.Held)+len(w.Questions) == 0 {
		w.Awaited, w.AwaitsUntil = 0, 0
	}
	return w
}

// withQuestionsToNudge returns the worker after it has come to rest without answering its questions.
func (w Worker) withQuestionsToNudge() Worker {
	w.Questions = slices.Clone(w.Questions)
	for i := range w.Questions {
		w.Questions[i].Stage = NeedsNudge
	}
	return w
}

// maxReminded is the most questions that one note names. The others get the next note.
const maxReminded = 5

// questionsOfNote returns the questions that NoteOnQuestions names.
func (w Worker) questionsOfNote() []Question {
	due := slices.DeleteFunc(slices.Clone(w.Questions), func(question Question) bool { return question.Stage != NeedsNudge })
	return due[:min(len(due), maxReminded)]
}

// NoteOnQuestions returns the reminder of the senders who wait in vain, or "". It has none of their text, which the
// agent might take for a new order.
func (w Worker) NoteOnQuestions(program string) string {
	due := w.questionsOfNote()
	if len(due) == 0 {
		return ""
	}

	note := "You have stopped, but a sender still waits for your answer, and cannot see what you write here. " +
		"Reply now, or as soon as you know the answer.\n"
	for _, question := range due {
		note += "To answer " + domain.Escape(question.From) + ": " + program + " reply " + strconv.FormatInt(question.Item, 10) + " '…'\n"
	}
	return note
}
