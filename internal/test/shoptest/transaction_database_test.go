package shoptest

import (
	"database/sql"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain"
)

// Rules: LIB-8.7
func TestTransactionOfAnotherDatabaseIsRefused(t *testing.T) {
	ours, theirs := openShop(t, t.TempDir()), openShop(t, t.TempDir())
	tx := theirs.begin(order("1"))

	_, err := ours.PublishSQLTx(t.Context(), tx, order("2"))
	check(tx.Commit())

	equal(t, "the code", domain.CodeOf(err), domain.Invalid)
	equal(t, "files named in the error", strings.Count(fmt.Sprint(err), "shop.db"), 2)
	equal(t, "rows in the other database", theirs.rows(), 1)
}

// Rules: LIB-8.7
func TestTransactionOfAnotherPoolOnTheSameFileIsAccepted(t *testing.T) {
	folder := t.TempDir()
	s := openShop(t, folder)
	t.Chdir(filepath.Dir(folder))
	pool := must(sql.Open("sqlite3", filepath.Join(filepath.Base(folder), "shop.db")))
	defer pool.Close()

	tx := must(pool.Begin())
	must(s.PublishSQLTx(t.Context(), tx, order("1")))
	check(tx.Commit())
	check(s.move())

	equal(t, "orders", payloadsOf(s.Inbox, "orders"), "1")
}
