package routes

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/adapters/config"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/shellsyntax"
)

// CheckConfig checks the outbox's settings and the syntax of its routes, without building any adapters.
func CheckConfig(o config.Outbox) error {
	if err := o.Check(); err != nil {
		return err
	}

	for _, r := range o.Routes {
		for _, part := range []struct {
			key, text, what string
			forms           []string
		}{
			{"deliver", r.Deliver, "receiver", delivererForms()}, {"verify", r.Verify, "verifier", verifierForms()},
			{"ledger", r.Ledger, "ledger", []string{FormExec}},
		} {
			if part.text == "" {
				continue
			}
			if _, err := parseSpec(part.what, part.text, part.forms...); err != nil {
				return r.Wrong(part.key, err.Error())
			}
		}
		if err := checkOrder(r); err != nil {
			return err
		}
	}
	return nil
}

// CheckCommands returns the error that a worker would report for an invalid exec: command in a route. It is not part of
// [CheckConfig], because such an error must not prevent prompts from being accepted (SURE-3.1).
func CheckCommands(o config.Outbox) error {
	for _, r := range o.Routes {
		for _, part := range []struct{ key, text string }{{"deliver", r.Deliver}, {"verify", r.Verify}, {"ledger", r.Ledger}} {
			command, isCommand := strings.CutPrefix(part.text, FormExec+":")
			if !isCommand {
				continue
			}
			if _, err := shellsyntax.Split(command); err != nil {
				return r.Wrong(part.key, err.Error())
			}
		}
	}
	return nil
}

// checkOrder returns an error if a route has the order turns, and a receiver that cannot keep it (OUT-23.6).
func checkOrder(r config.Route) error {
	receiver, err := parseSpec("receiver", r.Deliver, delivererForms()...)
	if err != nil || r.Order != outbox.OrderTurns || receiver.form == FormOpencode {
		return err
	}
	const problem = "turns works only with opencode:, because no other receiver tells the worker when a turn has ended; write strict"
	if receiver.form == FormExec || receiver.form == FormHTTP {
		return r.Wrong("order", problem+", and let the receiver answer at the end of the turn")
	}
	return r.Wrong("order", problem)
}

// keyError is an error in one key of a route: deliver, verify or ledger.
type keyError struct {
	key string
	error
}

func (e keyError) Unwrap() error { return e.error }

// Builder builds routes, and records their SPECs so that CheckReady can check them.
type Builder struct {
	Receivers
	specs []spec // without duplicates
}

func (m *Builder) parseAndRecord(what, text string, forms ...string) (spec, error) {
	parsed, err := parseSpec(what, text, forms...)
	if err == nil && !slices.Contains(m.specs, parsed) {
		m.specs = append(m.specs, parsed)
	}
	return parsed, err
}

// CheckReady checks the SPECs of the built routes before a worker starts. A secret that cannot be read is an error. If
// something is missing but could still be installed later, such as a program, CheckReady calls warn instead.
func (m *Builder) CheckReady(warn func(string)) error {
	for _, s := range m.specs {
		warning, err := m.Check(s.form, s.rest)
		if err != nil {
			return err
		}
		if warning != "" {
			warn(warning)
		}
	}
	return nil
}

// buildRoute builds one route. An opencode server is its own verifier by default, and a route to
// a queue or a mailbox is always idempotent. An error is a keyError.
func (m *Builder) buildRoute(r config.Route) (route outbox.Route, err error) {
	route = outbox.Route{Workspace: r.Workspace, Receiver: r.Deliver, Idempotent: r.Idempotent, Order: r.Order}
	receiver, err := m.parseAndRecord("receiver", r.Deliver, delivererForms()...)
	if err == nil {
		route.Deliverer, err = m.Deliverer(receiver.form, receiver.rest)
	}
	if err != nil {
		return route, keyError{"deliver", err}
	}
	route.Idempotent = route.Idempotent || receiver.form == FormInbox || receiver.form == FormMail

	verifier := receiver
	if r.Verify != "" {
		verifier, err = m.parseAndRecord("verifier", r.Verify, verifierForms()...)
	}
	if err == nil && (r.Verify != "" || receiver.form == FormOpencode) {
		route.Verifier, err = m.Verifier(verifier.form, verifier.rest, route.Deliverer.Kind())
	}
	if err != nil {
		return route, keyError{"verify", err}
	}

	if r.Ledger != "" {
		ledger, err := m.parseAndRecord("ledger", r.Ledger, FormExec)
		if err == nil {
			route.Ledger, err = m.Ledger(ledger.rest)
		}
		if err != nil {
			return route, keyError{"ledger", err}
		}
	}
	return route, nil
}

// Routes builds the routes for the --deliver values, followed by those in the configuration.
func (m *Builder) Routes(delivers []string, o config.Outbox) (all []outbox.Route, err error) {
	for _, text := range delivers {
		glob, to := splitDeliver(text)
		if _, err := path.Match(glob, ""); err != nil {
			return nil, &domain.Error{Code: domain.Invalid, Text: fmt.Sprintf("--deliver: the pattern %q is malformed", glob), Remedy: "close its brackets"}
		}
		r, err := m.buildRoute(config.Route{Workspace: glob, Deliver: to})
		if err != nil {
			return nil, &domain.Error{Code: domain.Invalid, Text: "--deliver", Err: err}
		}
		all = append(all, r)
	}

	for _, each := range o.Routes {
		r, err := m.buildRoute(each)
		if part, ok := errors.AsType[keyError](err); ok {
			return nil, each.Wrong(part.key, part.Error())
		}
		all = append(all, r)
	}
	return all, nil
}

// WithoutReceivers returns the configured limits and routes for a command that does not contact any receiver. The
// routes have only the settings that affect the state of prompts: the order of delivery, and whether the receiver
// ignores duplicates.
func WithoutReceivers(o config.Outbox) outbox.Options {
	all := make([]outbox.Route, len(o.Routes))
	for i, r := range o.Routes {
		all[i] = outbox.Route{Workspace: r.Workspace, Idempotent: r.Idempotent, Order: r.Order}
	}
	return outbox.Options{Config: o.Config, Routes: all}
}
