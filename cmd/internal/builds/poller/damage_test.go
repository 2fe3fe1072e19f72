package poller

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// damagedStates fails to read a state whenever damage returns an error.
type damagedStates struct {
	stateStore
	damage func() error
}

func (s damagedStates) State(ctx context.Context, name string) (inbox.State, error) {
	if err := s.damage(); err != nil {
		return inbox.State{}, err
	}
	return s.stateStore.State(ctx, name)
}

// Rules: CARE-3.12
func TestAPollerOutlastsDamageToADatabaseThatHasWorked(t *testing.T) {
	for _, code := range []domain.Code{domain.Corrupt, domain.Foreign} {
		simulate(t, func(r *rig) {
			var damage error = &domain.Error{Code: code, Text: "damaged"}
			runWithDamageIn := func(damagedRounds ...int) (rounds int, _ error) {
				ctx, cancel := context.WithTimeout(r.Context(), 4*every+every/2)
				defer cancel()

				p := r.start(false)
				p.RoundEnded = func() { rounds++ }
				p.states = damagedStates{p.states, func() error {
					if slices.Contains(damagedRounds, rounds) {
						return damage
					}
					return nil
				}}
				err := p.run(ctx)
				return rounds, err
			}

			if rounds, err := runWithDamageIn(1, 2); err != nil || rounds != 5 || !slices.Equal(r.notes, []string{damage.Error()}) {
				r.Errorf("with later damage, it ends after %d rounds with %v, and notes %q", rounds, err, r.notes)
			}
			if rounds, err := runWithDamageIn(0); !errors.Is(err, damage) || rounds != 1 {
				r.Errorf("with damage from the start, it ends after %d rounds with %v", rounds, err)
			}
		})
	}
}
