package sqlitewasm

import (
	"testing"

	sqlite3 "github.com/ncruces/go-sqlite3"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore"
	"github.com/tundish-go/tundish/adapters/internal/sqlstore/sqltest"
	"github.com/tundish-go/tundish/internal/test/short"
)

// Every operation of the driver fails once, in every way.
// Rules: STO-4.1, STO-4.2, STO-5.11, OUT-0.2, OUT-12.2
func TestEachDriverFaultIsHandled(t *testing.T) {
	short.Skip(t)
	sqltest.RunFaults(t, sqltest.Faulty{
		Driver: sqlstore.Driver{Connector: newConnector, WithMode: withMode, CopyPages: copyPages, Classify: classify},
		Error:  func(code int) error { return sqlite3.ErrorCode(code) },
	})
}

// What is spoiled is named, and no error of SQLite comes out bare.
// Rules: STO-5.7, STO-5.9, STO-5.10, STO-5.12, OUT-12.3
func TestDamageIsNamed(t *testing.T) { sqltest.RunDamage(t, Open) }

// All queries of the outbox use an index.
// Rules: OUT-3.5
func TestOutboxQueriesUseIndexes(t *testing.T) {
	sqltest.RunPlans(t, sqlstore.Driver{Connector: newConnector, Classify: classify})
}

// What has to do with times is found by an index, and costs nothing where it
// is not used.
// Rules: TIME-10.2
func TestQueriesOfTimesUseIndexes(t *testing.T) {
	sqltest.RunTimePlans(t, sqlstore.Driver{Connector: newConnector, Classify: classify})
}
