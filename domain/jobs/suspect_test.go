package jobs_test

import (
	"slices"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
)

// Rules: LIB-17.1
func TestOnlyOneSuspectIsAmongTheRetries(t *testing.T) {
	killedOnce, givenBack, exhausted := inbox.Lease{Owner: "w", Attempts: 1}, inbox.Lease{Attempts: 2}, inbox.Lease{Owner: "w", Attempts: 4}
	first, second := inbox.Lease{Owner: "w", Attempts: 2}, inbox.Lease{Owner: "w", Attempts: 3}
	ended := []inbox.Lease{exhausted, killedOnce, first, givenBack, second}
	for runsSuspect, want := range map[bool][]inbox.Lease{
		false: {exhausted, killedOnce, first, givenBack},
		true:  {exhausted, killedOnce, givenBack},
	} {
		if got := jobs.LimitSuspects(ended, 4, runsSuspect); !slices.Equal(got, want) {
			t.Errorf("a suspect runs: %t; got %v, want %v", runsSuspect, got, want)
		}
	}
}
