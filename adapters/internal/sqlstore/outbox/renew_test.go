package outbox

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/sqltx"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// locked is a database whose write lock is free when gate says so. A commit returns what
// came from there.
type locked struct {
	DB
	sqltx.Tx
	gate    chan error
	renewed []string
}

func (d *locked) Change(_ context.Context, _ bool, fn func(sqltx.Tx) error) (bool, error) {
	err := <-d.gate
	return true, errors.Join(fn(d), err)
}

func (d *locked) Exec(_ string, args ...any) (int64, error) {
	token := args[len(args)-1].(string)
	d.renewed = append(d.renewed, token)
	if token == "t3" {
		return 0, nil
	}
	return 1, nil
}

// TestRenewalsShareOneTransaction: however many lanes wait for the write lock, one
// transaction renews them all. After one that fails, the other calls try again.
// Rules: OUT-6.5
func TestRenewalsShareOneTransaction(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const lanes = 10
		db := &locked{gate: make(chan error)}
		store := New(db)
		failed := make(chan error, lanes)
		for n := range lanes {
			go func() {
				token := fmt.Sprint("t", n)
				kept, err := store.Renew(t.Context(), storage.LaneLease{Lease: outbox.Lease{Token: token}}, time.Now())
				if err == nil && kept == (token == "t3") {
					t.Errorf("%s: kept is %t", token, kept)
				}
				failed <- err
			}()
		}
		synctest.Wait()
		db.gate <- errors.New("no commit")
		if err := <-failed; err == nil {
			t.Error("the call that wrote has no error")
		}
		synctest.Wait()
		db.renewed = nil
		db.gate <- nil
		synctest.Wait()
		if len(failed) != lanes-1 || len(db.renewed) != lanes-1 {
			t.Errorf("%d calls have ended, %d leases were renewed, want %d", len(failed), len(db.renewed), lanes-1)
		}
	})
}
