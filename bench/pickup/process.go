package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/tundish-go/tundish"
)

const queue = "jobs"

// play is one process of a round. It prints "ready", and runs until its input ends. A publisher publishes a job for each
// line of its input. A worker prints the microseconds from the start of each publish to its handler.
func play(ctx context.Context, address, role string) (err error) {
	box, err := tundish.Open(ctx, tundish.Options{Database: address, NoConfig: true})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, box.Close()) }()
	if _, err := fmt.Fprintln(os.Stdout, "ready"); err != nil {
		return err
	}

	switch role {
	case "work":
		return work(ctx, box)
	case "tx":
		return publishInTransactions(ctx, box, address)
	}
	return publishEach(func(m tundish.Message) error { _, err := box.Publish(ctx, m); return err })
}

func work(ctx context.Context, box *tundish.Inbox) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		stop()
	}()
	return box.Consume(ctx, tundish.Consumer{Subscription: "work", Queue: queue, Workers: 16}, func(_ context.Context, d tundish.Delivery) error {
		now := time.Now().UnixMicro()
		published, err := strconv.ParseInt(string(d.Payload), 10, 64)
		if err == nil {
			_, err = fmt.Fprintln(os.Stdout, now-published)
		}
		return err
	})
}

func publishInTransactions(ctx context.Context, box *tundish.Inbox, address string) error {
	server, _, _ := strings.Cut(address, "&schema=")
	conn, err := pgx.Connect(ctx, server)
	if err != nil {
		return err
	}
	err = publishEach(func(m tundish.Message) error {
		return pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error { _, err := box.PublishTx(ctx, tx, m); return err })
	})
	return errors.Join(err, conn.Close(ctx))
}

func publishEach(publish func(tundish.Message) error) error {
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		if err := publish(tundish.Message{Queue: queue, Payload: strconv.AppendInt(nil, time.Now().UnixMicro(), 10)}); err != nil {
			return err
		}
	}
	return lines.Err()
}
