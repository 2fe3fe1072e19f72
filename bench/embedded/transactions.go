package main

import (
	"context"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/tundish-go/tundish"
)

// publishInTransactions is load for goroutines that each call PublishTx in transactions on a connection of their own.
func publishInTransactions(ctx context.Context, address string, clients int, length time.Duration) error {
	box, err := tundish.Open(ctx, tundish.Options{Database: address, NoConfig: true})
	if err != nil {
		return err
	}
	defer box.Close()
	server, _, _ := strings.Cut(address, "&schema=")
	if strings.Contains(server, "port=6432") { // pgbouncer keeps no prepared statements
		server += "&default_query_exec_mode=exec"
	}

	conns := make([]*pgx.Conn, clients)
	for i := range conns {
		if conns[i], err = pgx.Connect(ctx, server); err != nil {
			return err
		}
		defer func() { _ = conns[i].Close(ctx) }()
	}
	publish := func(client, _ int) error {
		return pgx.BeginFunc(ctx, conns[client], func(tx pgx.Tx) error {
			_, err := box.PublishTx(ctx, tx, tundish.Message{Queue: "q", Payload: []byte(small())})
			return err
		})
	}
	for i := range max(warmUp, 10*clients) {
		if err := publish(i%clients, i); err != nil {
			return err
		}
	}
	awaitStart()
	return publishFor(length, clients, publish, func() {})
}
