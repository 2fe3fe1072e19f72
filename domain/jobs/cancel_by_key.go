package jobs

// Cancellation summarizes what happened to the jobs with a given key when they were canceled (LIB-13).
type Cancellation struct {
	Stopped    int // jobs that were deleted
	PartlyDone int // jobs in Stopped that some subscription had already completed
	Running    int // jobs that were kept because a worker is running them
	Finished   int // jobs that were kept because no one is waiting for them
}

// IsTooLate reports whether the caller must assume that the job is running or has run. Finished jobs are ignored if a
// job was stopped, because keys can be reused.
func (c Cancellation) IsTooLate() bool {
	return c.Running > 0 || c.PartlyDone > 0 || c.Finished > 0 && c.Stopped == 0
}
