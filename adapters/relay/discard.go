package relay

import (
	"context"
	"fmt"
)

// discard deletes the rows and the registration of a test's inbox (LIB-9.4). It gives up if the application's
// database is closed, or stays locked for closeTime.
//
// It lowers the connection's busy timeout meanwhile. A statement that is left behind would not do here: under
// testing/synctest, the test could not end before it.
func (r *Relay) discard() {
	ctx := context.Background()
	waiting, cancel := context.WithTimeout(ctx, closeTime)
	defer cancel()
	conn, err := r.table.db.Conn(waiting)
	if err != nil {
		return
	}
	defer conn.Close()

	var ownTimeoutMillis int64
	if conn.QueryRowContext(ctx, "PRAGMA busy_timeout").Scan(&ownTimeoutMillis) != nil {
		return
	}
	setTimeout := func(millis int64) { _, _ = conn.ExecContext(ctx, fmt.Sprint("PRAGMA busy_timeout = ", millis)) }
	setTimeout(closeTime.Milliseconds())
	defer setTimeout(ownTimeoutMillis)

	for _, name := range r.self.Load().names() {
		for _, statement := range []string{`DELETE FROM tundish_relay WHERE inbox = ?`, `DELETE FROM tundish_relay_inboxes WHERE name = ?`} {
			if _, err := conn.ExecContext(ctx, statement, name); err != nil {
				return
			}
		}
	}
}
