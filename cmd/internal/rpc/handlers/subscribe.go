package handlers

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/rpc"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/ruleflags"
)

// SubscribeInput holds the arguments of subscribe.
type SubscribeInput struct {
	Name        string `json:"name" jsonschema:"the subscription, such as builds"`
	As          string `json:"as,omitempty" jsonschema:"the subscriber: a lasting name, such as an agent's role"`
	Queue       string `json:"queue,omitempty" jsonschema:"create the subscription on this queue, or replace all its rules unless a worker uses it; leave it out to join an existing one, or to change only the given rules"`
	Filter      string `json:"filter,omitempty" jsonschema:"a jq expression over {id, queue, key, payload, created_at}; an item matches if any output is neither false nor null"`
	Template    string `json:"template,omitempty" jsonschema:"a jq expression whose output is the text of an item"`
	Select      string `json:"select,omitempty" jsonschema:"since-last-read (default); latest for the newest limit items only; latest-per-key for only each key's newest item that matches the filter"`
	Limit       int64  `json:"limit,omitempty" jsonschema:"at most this many items per pull"`
	Consume     string `json:"consume,omitempty" jsonschema:"on-read (default), or on-ack: an item is done when somebody acked it"`
	Share       string `json:"share,omitempty" jsonschema:"all (default): each subscriber gets each item; one: only one of them gets it"`
	Every       string `json:"every,omitempty" jsonschema:"without a subscription, pull delivers at most once in this duration, such as 10m"`
	Lease       string `json:"lease,omitempty" jsonschema:"with share one and consume on-ack, how long an item is leased to its subscriber, such as 10m (default)"`
	MaxAttempts int64  `json:"max_attempts,omitempty" jsonschema:"leases on an item before it is parked; 3 if left out"`
	Start       string `json:"start,omitempty" jsonschema:"all (default), or new for later items only"`
	OrderByKey  bool   `json:"order_by_key,omitempty" jsonschema:"lease an item only after all earlier ones with its key are done"`

	emptied []string // the arguments that were given as "", 0 or false, in order of their names
}

// UnmarshalJSON also records which arguments were given with an empty value.
func (i *SubscribeInput) UnmarshalJSON(text []byte) error {
	type plainInput SubscribeInput // it lacks this method
	var arguments map[string]any
	if err := errors.Join(json.Unmarshal(text, (*plainInput)(i)), json.Unmarshal(text, &arguments)); err != nil {
		return err
	}

	for _, name := range slices.Sorted(maps.Keys(arguments)) {
		switch arguments[name] {
		case "", 0.0, false:
			i.emptied = append(i.emptied, name)
		}
	}
	return nil
}

// SubscribeOutput is the result of subscribe.
type SubscribeOutput struct {
	Created    bool        `json:"created" jsonschema:"the subscription is new"`
	Replaced   bool        `json:"replaced" jsonschema:"its rules were replaced"`
	MovedFrom  string      `json:"moved_from,omitempty" jsonschema:"the queue it read before; its positions, acks and leases were reset"`
	Bound      bool        `json:"bound" jsonschema:"the subscriber is new to it"`
	Rules      inbox.Rules `json:"rules" jsonschema:"the rules as stored; every and lease are seconds"`
	SharedWith []string    `json:"shared_with,omitempty" jsonschema:"other subscribers whose rules changed by this too"`
	Lost       []int64     `json:"lost,omitempty" jsonschema:"leased items that nobody gets again"`
	Notes      []string    `json:"notes,omitempty" jsonschema:"what you should know, such as a filter that is probably not what you mean: then fix the rules"`
}

// Subscribe adds the caller to a subscription, and creates that or changes its rules if the input gives any.
func (s *Set) Subscribe(ctx context.Context, c *rpc.Call, input SubscribeInput) (out SubscribeOutput, err error) {
	who, err := s.IdentifyReader(c, input.As)
	if err != nil {
		return out, err
	}
	rules, err := input.Rules()
	if err != nil {
		return out, err
	}

	err = s.WithService(ctx, c, func(svc *service.Service) (err error) {
		var done service.Subscribed
		change := ruleflags.NonZero(rules)
		switch {
		case rules.Queue != "":
			done, err = svc.Subscribe(ctx, app.Subscribe{Name: input.Name, Subscriber: who.Name, Rules: &rules})
		case len(change.Names) > 0:
			done, err = svc.ChangeRules(ctx, input.Name, who.Name, change)
		default:
			done, err = svc.Subscribe(ctx, app.Subscribe{Name: input.Name, Subscriber: who.Name})
		}

		if rules.Queue == "" {
			kept := svc.EmptyValueNotes(input.Name, input.emptied, done.Rules)
			done.Notes = append(done.Notes, kept...)
			meansToChangeRules := len(change.Names)+len(kept) > 0
			if meansToChangeRules && done.Bound && input.As == "" {
				done.Notes = append(done.Notes, svc.NewSubscriberNotes(ctx, input.Name, who.Name)...)
			}
		}

		out = SubscribeOutput{
			Created: done.Created, Replaced: done.Replaced, MovedFrom: done.MovedFrom, Bound: done.Bound,
			Rules: done.Rules, SharedWith: done.SharedWith, Lost: done.Lost, Notes: done.Notes,
		}
		return err
	})
	return out, err
}

// Rules returns the rules that the input gives. The others are zero. Models often send an empty value for an argument
// that they mean to leave out, so such a value removes no rule.
func (i SubscribeInput) Rules() (inbox.Rules, error) {
	rules := inbox.Rules{
		Queue: i.Queue, Filter: i.Filter, Template: i.Template, Limit: i.Limit, MaxAttempts: i.MaxAttempts, OrderByKey: i.OrderByKey,
		Select: inbox.Select(storedForm(i.Select)), Consume: inbox.Consume(storedForm(i.Consume)), Share: inbox.Share(i.Share), Start: inbox.Start(i.Start),
	}

	for _, d := range []struct {
		name, text string
		to         *int64
	}{{"every", i.Every, &rules.Every}, {"lease", i.Lease, &rules.Lease}} {
		if d.text == "" {
			continue
		}
		seconds, err := inbox.ParseDuration(d.text)
		if err != nil {
			return rules, rpc.ArgumentError(d.name, err)
		}
		*d.to = seconds
	}
	return rules, nil
}

// storedForm converts a choice such as "on-ack" into the form that is stored, "on_ack".
func storedForm(choice string) string { return strings.ReplaceAll(choice, "-", "_") }
