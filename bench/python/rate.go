package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/app"
)

const (
	webhooks    = 3000
	rateRounds  = 5
	rateThreads = 8
)

// compareRates prints how fast the clones handle a backlog of webhooks on SQLite. They take turns.
func (r *run) compareRates(ctx context.Context) error {
	rates := make([][]float64, len(r.clones))
	for range rateRounds {
		for i, clone := range r.clones {
			rate, err := r.measureRate(ctx, clone)
			if err != nil {
				return err
			}
			rates[i] = append(rates[i], rate)
		}
	}

	printf("| %d threads, webhooks of %d bytes, SQLite | jobs a second | this clone ÷ that |\n|---|---:|---:|\n", rateThreads, len(webhook()))
	for i, clone := range r.clones {
		printf("| Python in %s | %.0f | %.2f |\n", clone, median(rates[i]), median(rates[0])/median(rates[i]))
	}
	return nil
}

// measureRate returns the jobs a second between the start of the first handler and that of the last.
func (r *run) measureRate(ctx context.Context, clone string) (float64, error) {
	database := r.newDatabase("")
	if err := publishWebhooks(ctx, database); err != nil {
		return 0, err
	}

	w, err := r.startPythonWorker(ctx, clone, database, webhooks, rateThreads)
	if err != nil {
		return 0, err
	}
	defer w.stop()

	if _, err := w.starts(1); err != nil {
		return 0, err
	}
	starts, err := w.starts(webhooks)
	if err != nil {
		return 0, err
	}
	return (webhooks - 1) / time.Duration(starts[webhooks-1]-starts[0]).Seconds(), nil
}

func publishWebhooks(ctx context.Context, database string) (err error) {
	box, err := open(ctx, database)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, box.Close()) }()

	draft, err := box.Prepare(ctx, app.Message{Queue: queue, Payload: webhook()})
	if err != nil {
		return err
	}
	_, err = box.PublishAll(ctx, queue, slices.Repeat([]app.Draft{draft}, webhooks))
	return err
}

// webhook returns about 10 KB. As in GitHub's webhooks, most of that is links, counts and flags.
func webhook() []byte {
	var details strings.Builder
	for i := range 31 {
		fmt.Fprintf(&details, `"part%[1]d_url":"https://api.example.com/repos/acme/shop/part%[1]d{/number}","part%[1]d_count":%[1]d,"has_part%[1]d":true,`, i)
	}
	return fmt.Appendf(nil, `{"action":"opened","issue":{%[1]s"number":42},"repository":{%[1]s"full_name":"acme/shop"},"sender":{%[1]s"login":"ann"}}`, details.String())
}
