package app

import (
	"context"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/jobmail"
	"github.com/tundish-go/tundish/internal/domain/stalebuild"
	"github.com/tundish-go/tundish/internal/private"
	"github.com/tundish-go/tundish/ports"
)

// evaluation is the result of a subscription's filter and template for one item.
type evaluation struct {
	result inbox.FilterResult
	err    string // why the filter failed
	text   string // what a pull prints, if the filter matched
}

// evaluator runs the expressions of one subscription and caches the results. Under the write lock,
// a plan is made from the cache alone, and no expression runs (PULL-12). The expressions are
// compiled when the first item needs them.
type evaluator struct {
	in            *Inbox
	rules         inbox.Rules
	now           int64
	maxBytes      int    // the limit of the whole output
	program       string // see Pull.Program
	wakingOnly    bool   // items that would not wake a session count as not matched
	compiled      bool
	filter        ports.Matcher        // nil if there is no filter
	template      ports.Renderer       // nil for the default form
	evaluations   map[int64]evaluation // by item
	retryTexts    map[int64]string     // by item
	newestScanned int64                // for select latest: the newest item that was scanned
	unmatched     inbox.Span           // a range at the start of the scan in which the filter matches nothing
	keys          keyCache             // for select latest per key

	render      func(inbox.Item) string // see pullRun.render
	laterEvents stalebuild.Window       // the last failed build, and the items after it
}

func (in *Inbox) newEvaluator(rules inbox.Rules, now int64) *evaluator {
	return &evaluator{in: in, rules: rules, now: now, evaluations: map[int64]evaluation{}, retryTexts: map[int64]string{}}
}

func (e *evaluator) compile() error {
	if e.compiled {
		return nil
	}
	var err error
	if e.rules.Filter != "" {
		if e.filter, err = e.in.expressions.Filter(e.rules.Filter); err != nil {
			return expressionError("filter", err)
		}
	}
	if e.rules.Template != "" {
		if e.template, err = e.in.expressions.Template(e.rules.Template); err != nil {
			return expressionError("template", err)
		}
	}
	e.compiled = true
	return nil
}

func expressionError(what string, err error) error {
	return &domain.Error{Code: domain.Expression, Text: "the " + what + " cannot be used", Err: err}
}

// requiredKey returns the key that an item must have to match the filter, or nil if any key can
// match (PULL-14).
func (e *evaluator) requiredKey() *string {
	if e.filter == nil {
		return nil
	}
	if key, ok := e.filter.Key(); ok {
		return &key
	}
	return nil
}

// evaluate runs the filter and the template for an item, and caches the result. ok is false if ctx
// ended first. If final is true, this is the last attempt to evaluate the item, and a timeout is
// instead recorded as an error of the expression (PULL-15).
func (e *evaluator) evaluate(ctx context.Context, item inbox.Item, final bool) (outcome evaluation, ok bool) {
	outcome.result = inbox.Matched
	ignored := item.Held() || e.wakingOnly && (!item.Wakes() || private.IsQuiet(ctx, item))
	if ignored {
		outcome.result = inbox.NotMatched
	} else if e.filter != nil {
		matched, err := e.filter.Match(ctx, e.document(item))
		switch {
		case err == nil && !matched:
			outcome.result = inbox.NotMatched
		case err != nil && timedOut(ctx) && !final:
			return outcome, false
		case err != nil:
			outcome.result, outcome.err = inbox.Failed, err.Error()
		}
	}
	if outcome.result == inbox.Matched && item.Expired(e.now) {
		outcome.result = inbox.Expired
	}
	if outcome.result == inbox.Matched {
		if outcome.text, ok = e.text(ctx, item, final); !ok {
			return outcome, false
		}
	}
	e.evaluations[item.ID] = outcome
	return outcome, true
}

// text returns what a pull prints for an item. ok is false if ctx ended first. If final is true, a
// timeout is instead rendered as an error of the template.
func (e *evaluator) text(ctx context.Context, item inbox.Item, final bool) (text string, ok bool) {
	if e.render != nil {
		return e.render(item), true
	}
	if e.template == nil {
		return inbox.ItemTextAt(item, e.rules.Consume, nil, e.maxBytes, e.program, e.now), true
	}
	text, err := e.template.Render(ctx, e.document(item))
	if err == nil {
		text = jobmail.WithProgram(text, e.rules.Template, item.ID, e.program)
		return inbox.ItemTextAt(item, e.rules.Consume, &inbox.Rendering{Text: text}, e.maxBytes, e.program, e.now), true
	}
	if timedOut(ctx) && !final {
		return "", false
	}
	return inbox.ItemTextAt(item, e.rules.Consume, &inbox.Rendering{Err: err.Error()}, e.maxBytes, e.program, e.now), true
}

func (e *evaluator) document(item inbox.Item) ports.Document {
	return ports.Document{
		ID: item.ID, Queue: item.Queue, Key: item.Key, Payload: item.Payload, CreatedAt: item.CreatedAt, Now: e.now,
	}
}

func timedOut(ctx context.Context) bool { return ctx.Err() != nil }
