package history

import (
	"fmt"

	"github.com/tundish-go/tundish/domain/quote"
)

// These kinds of events are about a runner of Queue.
const (
	RunStarted Kind = "run_started" // in Folder
	RunPaused  Kind = "run_paused"  // because of Reason, until Until; Items has the job
	RunEnded   Kind = "run_ended"   // as Reason says; Detail has the counts of this run
	JobDied    Kind = "job_died"    // the job in Items has failed its last attempt with the exit status in Detail
)

// The reasons of RunEnded.
const (
	RunFinished    = "finished"
	RunInterrupted = "interrupted"
	RunFailed      = "failed"
)

func (e Entry) runWords() string {
	runner := "a runner of " + quote.Name(e.Queue)
	switch e.Kind {
	case RunStarted:
		return runner + " started in " + quote.Name(e.Folder)
	case RunPaused:
		return runner + " paused" + e.until(" until ") + ": " + e.Reason
	case RunEnded:
		verbs := map[string]string{RunFinished: " finished", RunInterrupted: " was interrupted", RunFailed: " stopped after an error"}
		return runner + verbs[e.Reason] + ": " + e.Detail
	}
	job := "a job"
	if len(e.Items) > 0 {
		job = fmt.Sprint("job ", e.Items[0])
	}
	job += " of " + quote.Name(e.Queue)
	if len(e.Mail) > 0 && !e.Mail[0].IsGone() {
		job += ", " + e.Mail[0].content() + ","
	}
	return job + " became a dead letter" + e.quotedDetail()
}
