package shoptest

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/tundish-go/tundish/domain"
)

// Rules: LIB-8.15
func TestMessageWaitsUntilItsCommitCanBeSynced(t *testing.T) {
	folder := t.TempDir()
	s, log := openShop(t, folder), filepath.Join(folder, "shop.db-wal")
	s.commit(order("1"))

	// SQLite keeps using the file that it has opened. The name now leads to a device, which Linux refuses to sync.
	check(os.Rename(log, log+".aside"))
	check(os.Symlink(os.DevNull, log))
	equal(t, "the error of the move", domain.CodeOf(s.move()), domain.IO)
	equal(t, "items before the sync", payloadsOf(s.Inbox, "orders"), "")

	check(os.Rename(log+".aside", log))
	check(s.move())
	equal(t, "items after the sync", payloadsOf(s.Inbox, "orders"), "1")
}
