package sqlstore

import "testing"

// Rules: STO-11.5
func TestCheckpointBlocksOtherProcessesOnlyAfterAMissedRestart(t *testing.T) {
	for _, c := range []struct {
		name string
		log  checkpointResult
		want string
	}{
		{"the first checkpoint of a log", checkpointResult{Log: 1003}, "PASSIVE"},
		{"another process committed during the last one", checkpointResult{Log: 2010, Checkpointed: 1003}, "FULL"},
		{"several restarts were missed", checkpointResult{Log: 9010, Checkpointed: 8003}, "FULL"},
		{"a reader has held back many pages", checkpointResult{Log: 50_000, Checkpointed: 1003}, "PASSIVE"},
	} {
		if got := c.log.nextMode(); got != c.want {
			t.Errorf("%s: the mode is %s, want %s", c.name, got, c.want)
		}
	}
}
