package sessionjobs

import (
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
)

func messageItem(id, until int64) inbox.Item {
	return inbox.Item{ID: id, Queue: "mail:bob", CreatedAt: 100, Payload: inbox.Message{From: "ann", Text: "Safe?", Until: until}.JSON()}
}

// Rules: MSG-5.11
func TestOnlyMessagesWhoseSendersWaitAreQuestions(t *testing.T) {
	inOtherQueue := messageItem(3, 700)
	inOtherQueue.Queue = "ci"

	worker := Worker{}.TakeQuestions([]inbox.Item{messageItem(1, 700), messageItem(2, 0), inOtherQueue, messageItem(1, 700)})
	if want := []Question{{Item: 1, From: "ann", Since: 100}}; !slices.Equal(worker.Questions, want) {
		t.Errorf("the questions are %+v, want %+v", worker.Questions, want)
	}
}

// Rules: MSG-5.11
func TestOnlyAnAgentAtRestIsRemindedOfAQuestion(t *testing.T) {
	for state, want := range map[State]bool{AtRest: true, AtWork: false, Interrupted: false, Unable: false, Ended: false} {
		worker, _ := Worker{}.TakeQuestions([]inbox.Item{messageItem(1, 700)}).Review(nil, state, 200)
		if note := worker.NoteOnQuestions("tundish"); (note != "") != want || worker.Has(NeedsNudge) != want {
			t.Errorf("in state %d, the note is %q", state, note)
		}
	}
}

// Rules: MSG-5.11
func TestEachQuestionIsNamedInOneNote(t *testing.T) {
	var worker Worker
	for id := range int64(maxReminded + 2) {
		worker = worker.TakeQuestions([]inbox.Item{messageItem(id+1, 700)})
	}

	for _, want := range []int{maxReminded, 2, 0} {
		worker, _ = worker.Review(nil, AtRest, 200)
		if note := worker.NoteOnQuestions("tundish"); strings.Count(note, " reply ") != want {
			t.Errorf("want %d questions in the note %q", want, note)
		}
		worker = worker.AfterNote(worker)
	}
}
