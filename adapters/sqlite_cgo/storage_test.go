//go:build cgo

package sqlitecgo

import (
	"testing"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore"
	"github.com/tundish-go/tundish/adapters/internal/sqlstore/sqltest"
)

// Rules: STO-13.2, OUT-3.3, OUT-7.3, OUT-7.6, OUT-11.1, OUT-12.1, OUT-12.2, OUT-18.7
func TestStorage(t *testing.T) {
	sqltest.RunConformance(t, sqlstore.Driver{Connector: newConnector, WithMode: withMode, CopyPages: copyPages, Classify: classify, ExtendedCode: extendedCode})
}
