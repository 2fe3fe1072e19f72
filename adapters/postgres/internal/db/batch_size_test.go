package db

import (
	"testing"

	"github.com/jackc/pgx/v5"
)

// Rules: PG-4.2
func TestTheSizeOfABatchCountsItsTextsAndLists(t *testing.T) {
	const sql = "SELECT $1"
	key := "key"
	for _, c := range []struct {
		arg  any
		want int
	}{
		{"text", 4},
		{[]byte("payload"), 7},
		{[][]byte{[]byte("one"), []byte("other")}, 8},
		{[]string{"one", "other"}, 8},
		{[]*string{&key, nil, &key}, 6},
		{[]int64{1, 2, 3}, 24},
		{true, 0},
	} {
		var batch pgx.Batch
		batch.Queue(sql, c.arg)
		if got := estimatedSize(&batch) - len(sql); got != c.want {
			t.Errorf("the argument %#v counts %d bytes, want %d", c.arg, got, c.want)
		}
	}
}
