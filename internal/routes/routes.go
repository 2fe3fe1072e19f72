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

// partError says which key of a route an error is about.
type partError struct {
	key string
	error
}

func (e partError) Unwrap() error { return e.error }

// Maker makes routes, and remembers what they name.
type Maker struct {
	Receivers
	named []spec // each once
}

func (m *Maker) parse(what, text string, forms ...string) (spec, error) {
	to, err := parseSpec(what, text, forms...)
	if err == nil && !slices.Contains(m.named, to) {
		m.named = append(m.named, to)
	}
	return to, err
}

// Ready checks the receivers before a worker starts. A secret that cannot be read is an
// error. If something may still be installed, such as a program, it calls warn.
func (m *Maker) Ready(warn func(string)) error {
	for _, to := range m.named {
		warning, err := m.Check(to.form, to.rest)
		if err != nil {
			return err
		}
		if warning != "" {
			warn(warning)
		}
	}
	return nil
}

// route makes a route. An opencode server also verifies what it received, and the inbox
// ignores an entry that it already has.
func (m *Maker) route(r config.Route) (done outbox.Route, err error) {
	done = outbox.Route{Workspace: r.Workspace, Receiver: r.Deliver, Idempotent: r.Idempotent, Order: r.Order}
	to, err := m.parse("receiver", r.Deliver, delivererForms()...)
	if err == nil {
		done.Deliverer, err = m.Deliverer(to.form, to.rest)
	}
	if err != nil {
		return done, partError{"deliver", err}
	}
	done.Idempotent = done.Idempotent || to.form == FormInbox
	by := to
	if r.Verify != "" {
		by, err = m.parse("verifier", r.Verify, verifierForms()...)
	}
	if err == nil && (r.Verify != "" || to.form == FormOpencode) {
		done.Verifier, err = m.Verifier(by.form, by.rest, done.Deliverer.Kind())
	}
	if err != nil {
		return done, partError{"verify", err}
	}
	if r.Ledger != "" {
		by, err := m.parse("ledger", r.Ledger, FormExec)
		if err == nil {
			done.Ledger, err = m.Ledger(by.rest)
		}
		if err != nil {
			return done, partError{"ledger", err}
		}
	}
	return done, nil
}

// Routes makes the routes of --deliver, and then those of the configuration.
func (m *Maker) Routes(delivers []string, o config.Outbox) (all []outbox.Route, err error) {
	for _, text := range delivers {
		glob, to := splitDeliver(text)
		if _, err := path.Match(glob, ""); err != nil {
			return nil, &domain.Error{Code: domain.Invalid, Text: fmt.Sprintf("--deliver: the pattern %q is malformed", glob), Remedy: "close its brackets"}
		}
		r, err := m.route(config.Route{Workspace: glob, Deliver: to})
		if err != nil {
			return nil, &domain.Error{Code: domain.Invalid, Text: "--deliver", Err: err}
		}
		all = append(all, r)
	}
	for _, each := range o.Routes {
		r, err := m.route(each)
		if part, ok := errors.AsType[partError](err); ok {
			return nil, each.Wrong(part.key, part.Error())
		}
		all = append(all, r)
	}
	return all, nil
}
