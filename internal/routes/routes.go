package routes

import (
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/config"
)

// CheckConfig checks the outbox in the configuration, as far as that needs no receivers.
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
	}
	return nil
}

// keyError says which key of a route an error is about.
type keyError struct {
	key string
	error
}

func (e keyError) Unwrap() error { return e.error }

// Maker makes routes, and remembers what they name.
type Maker struct {
	Receivers
	specs []spec // each once
}

func (m *Maker) parseAndRecord(what, text string, forms ...string) (spec, error) {
	parsed, err := parseSpec(what, text, forms...)
	if err == nil && !slices.Contains(m.specs, parsed) {
		m.specs = append(m.specs, parsed)
	}
	return parsed, err
}

// Ready checks the receivers before a worker starts. A secret that cannot be read is an
// error. If something may still be installed, such as a program, it calls warn.
func (m *Maker) Ready(warn func(string)) error {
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

// buildRoute makes a route. An opencode server also verifies what it received, and the inbox
// ignores an entry that it already has.
func (m *Maker) buildRoute(r config.Route) (route outbox.Route, err error) {
	route = outbox.Route{Workspace: r.Workspace, Receiver: r.Deliver, Idempotent: r.Idempotent, Order: r.Order}
	receiver, err := m.parseAndRecord("receiver", r.Deliver, delivererForms()...)
	if err == nil {
		route.Deliverer, err = m.Deliverer(receiver.form, receiver.rest)
	}
	if err != nil {
		return route, keyError{"deliver", err}
	}
	route.Idempotent = route.Idempotent || receiver.form == FormInbox
	by := receiver
	if r.Verify != "" {
		by, err = m.parseAndRecord("verifier", r.Verify, verifierForms()...)
	}
	if err == nil && (r.Verify != "" || receiver.form == FormOpencode) {
		route.Verifier, err = m.Verifier(by.form, by.rest, route.Deliverer.Kind())
	}
	if err != nil {
		return route, keyError{"verify", err}
	}
	if r.Ledger != "" {
		by, err := m.parseAndRecord("ledger", r.Ledger, FormExec)
		if err == nil {
			route.Ledger, err = m.Ledger(by.rest)
		}
		if err != nil {
			return route, keyError{"ledger", err}
		}
	}
	return route, nil
}

// Routes makes the routes of --deliver, and then those of the configuration.
func (m *Maker) Routes(delivers []string, o config.Outbox) (all []outbox.Route, err error) {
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
