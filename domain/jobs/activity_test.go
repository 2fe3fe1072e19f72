package jobs

import (
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: TASK-2.4
func TestLeasesAndAcksKeepAnItemActive(t *testing.T) {
	check := table.Of(t, Facts{Item: inbox.Item{CreatedAt: 1}}, Facts.ActiveAt)
	check("published", 1, nil)
	check("leased", 2, func(f *Facts) { f.Lease = &inbox.Lease{Granted: 2} })
	check("acked", 3, func(f *Facts) { f.Ack = &inbox.Ack{At: 3} })
}
