package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// crowd lets clients with a store each publish for so many milliseconds, or one client take
// and ack so many items, one by one. It prints how many were done in a second, and the
// median and the 99th percentile in milliseconds. The command river prints the same.
func crowd(ctx context.Context, what, number, path string, n int) error {
	clients, err := strconv.Atoi(number)
	if err != nil {
		return err
	}
	sides := make([]*ours, clients)
	for i := range sides {
		if sides[i], err = openOurs(ctx, path); err != nil {
			return err
		}
		defer func() { _ = sides[i].close() }()
	}
	if what != "publish" {
		return take(ctx, sides[0].mail, what, n)
	}
	return publishFor(time.Duration(n)*time.Millisecond, clients, func(i, _ int) error { return sides[i].publish(ctx, small()) }, func() {})
}

// take delivers items that are there already, one by one. To "lease" acks each of them too.
func take(ctx context.Context, mail *app.Inbox, what string, n int) error {
	rules := inbox.DefaultRules(what)
	rules.Share, rules.Limit = inbox.One, 1
	if what == "lease" {
		rules.Consume = inbox.OnAck
	}
	if _, err := mail.Subscribe(ctx, app.Subscribe{Name: what, Subscriber: "w", Rules: &rules}); err != nil {
		return err
	}

	drafts := make([]app.Draft, n)
	for i := range drafts {
		var err error
		if drafts[i], err = mail.Prepare(ctx, app.Message{Queue: what, Payload: []byte(small())}); err != nil {
			return err
		}
	}
	items, err := mail.PublishAll(ctx, what, drafts)
	if err != nil {
		return err
	}

	var took []time.Duration
	first := time.Now()
	for _, item := range items {
		begun := time.Now()
		done, err := mail.Pull(ctx, app.Pull{Subscription: what, Subscriber: "w", MaxBytes: 1 << 20}, io.Discard)
		if err == nil && done.Delivered != 1 {
			err = fmt.Errorf("%d items were delivered", done.Delivered)
		}
		if err == nil && what == "lease" {
			_, err = mail.Ack(ctx, app.Ack{Item: item.ID, Subscriber: "w", Subscription: what})
		}
		if err != nil {
			return err
		}
		took = append(took, time.Since(begun))
	}

	return report(took, time.Since(first), nil)
}

func report(took []time.Duration, length time.Duration, err error) error {
	if err != nil || len(took) == 0 {
		return errors.Join(errors.New("nothing was done"), err)
	}
	slices.Sort(took)
	_, err = fmt.Fprintln(os.Stdout, float64(len(took))/length.Seconds(), ms(took[len(took)/2]), ms(took[len(took)*99/100]))
	return err
}

func ms(d time.Duration) float64 { return d.Seconds() * 1000 }
