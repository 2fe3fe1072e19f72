// Bare is the shop by itself. It is only built, to compare its size with that of ../service.
package main

import (
	"database/sql"
	"log"

	"github.com/tundish-go/tundish/internal/test/librarytest/testdata/weight/shop"
)

func main() {
	db, err := shop.Open()
	if err != nil {
		log.Fatal(err)
	}
	log.Fatal(shop.Serve(db, func(*sql.Tx) error { return nil }))
}
