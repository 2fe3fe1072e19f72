// Pgbare is the shop on PostgreSQL by itself. It is only built, to compare its size with that of ../pgservice.
package main

import (
	"context"
	"log"
	"os"

	"github.com/jackc/pgx/v5"

	"github.com/tundish-go/tundish/internal/test/librarytest/testdata/weight/pgshop"
)

func main() {
	pool, err := pgshop.Open(context.Background(), os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	log.Fatal(pgshop.Serve(pool, func(pgx.Tx) error { return nil }))
}
