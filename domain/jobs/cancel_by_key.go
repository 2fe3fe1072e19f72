package jobs

// Cancellation counts what a cancel has found among the jobs with a key (LIB-13).
type Cancellation struct {
	Stopped    int // it has deleted them
	PartlyDone int // those of Stopped that some subscription had done already
	Running    int // they stay, because a worker has them
	Finished   int // they stay, because nobody waits for them
}

// IsTooLate reports whether the caller must assume that the job runs or has run. Finished jobs do not
// count beside a stopped one, because a key can be used again.
func (c Cancellation) IsTooLate() bool {
	return c.Running > 0 || c.PartlyDone > 0 || c.Finished > 0 && c.Stopped == 0
}
