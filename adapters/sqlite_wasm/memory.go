package sqlitewasm

import (
	"context"
	"database/sql/driver"
	"math/bits"

	"github.com/ncruces/go-sqlite3"
)

// memoryWith32Bits is the memory, in bytes, that a connection may use on a 32-bit system. The driver's default is 32 MiB
// there, but SQLite needs several copies of a payload, which may have 16 MiB. Each connection reserves this much
// address space, so it is less than the 256 MiB of other systems.
const memoryWith32Bits = 96 << 20

// roomyConnector opens connections that have enough memory for the largest payload.
type roomyConnector struct{ driver.Connector }

// Connect implements [driver.Connector].
func (c roomyConnector) Connect(ctx context.Context) (driver.Conn, error) {
	if bits.UintSize == 32 {
		ctx = sqlite3.WithMaxMemory(ctx, memoryWith32Bits)
	}
	return c.Connector.Connect(ctx)
}
