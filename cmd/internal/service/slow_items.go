package service

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// SlowItemFindings reports each unread item for whose filter or template pulls have repeatedly had too little
// time (PULL-15.14). program is the command line that reaches this inbox.
func SlowItemFindings(ctx context.Context, in *app.Internal, program string) (findings []Finding, _ error) {
	states, err := in.States(ctx, inbox.SlowItemPrefix)
	if err != nil || len(states) == 0 {
		return nil, err
	}
	all, err := in.Overview(ctx)
	if err != nil {
		return nil, err
	}
	bindings, err := in.Status(ctx) // findings about those that could be read are shown along with the error

	for _, state := range states {
		r := inbox.ParseSlowItem(state.Data)
		sub := slices.IndexFunc(all.Subscriptions, func(s app.SubscriptionStatus) bool { return s.Subscription == r.Subscription })
		binding := slices.IndexFunc(bindings, func(b app.BindingStatus) bool {
			return b.Subscription == r.Subscription && b.Subscriber == r.Subscriber
		})
		if sub < 0 || binding < 0 || !r.HoldsUp(all.Subscriptions[sub].Rules, bindings[binding].Cursor) {
			continue
		}
		findings = append(findings, Finding{
			About: AboutExpressions, Agent: r.Subscriber, Queue: bindings[binding].Queue,
			Text:    fmt.Sprintf("item %d holds up %s for %s, because the filter or template needs more time than a hook has", r.Item, r.Subscription, r.Subscriber),
			Remedy:  "make that expression simpler, or have " + r.Subscriber + " run " + patientPull(program, r),
			Command: []string{"show", strconv.FormatInt(r.Item, 10)},
		})
	}
	return findings, err
}

// TellOfSlowItems sends one message to each subscriber for whom hooks have begun to leave an item unread (PULL-15.14).
// skipped is the result of a pull, and program the command line with which its reader reaches this inbox.
func TellOfSlowItems(ctx context.Context, in *app.Internal, skipped []app.Skip, program string) error {
	for _, skip := range skipped {
		states, err := in.States(ctx, inbox.SlowItemPrefix+skip.Subscription+"/")
		if err != nil {
			return err
		}
		for _, state := range states {
			if err := tellOfSlowItem(ctx, in, state, program); err != nil {
				return err
			}
		}
	}
	return nil
}

func tellOfSlowItem(ctx context.Context, in *app.Internal, state inbox.State, program string) error {
	r := inbox.ParseSlowItem(state.Data)
	if !r.IsLasting() || r.Told {
		return nil
	}

	// The id keeps the message single if two hooks get here, or if this one ends before it has stored Told.
	id := fmt.Sprintf("slow-item/%s/%d", r.Subscription, r.Item)
	if _, err := in.Send(ctx, app.Send{From: inbox.Program, To: r.Subscriber, Text: r.Message(patientPull(program, r)), Dedupe: id}); err != nil {
		return err
	}

	r.Told = true
	_, err := in.CommitState(ctx, app.StateChange{
		Name: state.Name, Version: state.Version, Keep: time.Duration(max(state.ExpiresAt-r.At, 1)) * time.Second,
		Data: func([]int64) ([]byte, error) { return []byte(domain.JSON(r)), nil },
	})
	return err
}

// patientPull returns the command line that gives a slow item the time that it needs.
func patientPull(program string, r inbox.SlowItem) string {
	if strings.HasPrefix(r.Subscription, "-") { // IN-4
		return program + " " + shell.Join("pull", "--as", r.Subscriber, "--", r.Subscription)
	}
	return program + " " + shell.Join("pull", r.Subscription, "--as", r.Subscriber)
}

// SlowItemFindings calls the function [SlowItemFindings] for this inbox.
func (s *Service) SlowItemFindings(ctx context.Context) ([]Finding, error) {
	return SlowItemFindings(ctx, s.Inbox, cmp.Or(s.options.Program, inbox.Program))
}
