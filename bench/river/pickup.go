package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
)

// pickup is one process of bench/pickup, with the same roles and output. The role "migrate" creates the tables. River
// starts a job soonest with its notifications and its shortest cooldown.
func pickup(ctx context.Context, address, role string) error {
	pool, err := pgxpool.New(ctx, address)
	if err != nil {
		return err
	}
	defer pool.Close()
	if role == "migrate" {
		return emptyTables(ctx, pool)
	}

	workers := river.NewWorkers()
	river.AddWorker(workers, river.WorkFunc(func(_ context.Context, job *river.Job[event]) error {
		fmt.Println(time.Now().UnixMicro() - int64(job.Args.Number))
		return nil
	}))
	client, err := river.NewClient(riverpgxv5.New(pool), &river.Config{
		Logger: quiet(), Workers: workers, Queues: map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: 16}},
		FetchCooldown: river.FetchCooldownMin,
	})
	if err != nil {
		return err
	}

	if role == "work" {
		if err := client.Start(ctx); err != nil {
			return err
		}
		fmt.Println("ready")
		_, _ = io.Copy(io.Discard, os.Stdin)
		return client.Stop(ctx)
	}

	fmt.Println("ready")
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		if err := insert(ctx, pool, client, event{Number: int(time.Now().UnixMicro())}, nil, role == "tx"); err != nil {
			return err
		}
	}
	return lines.Err()
}
