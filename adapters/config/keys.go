package config

import (
	"errors"
	"path"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/tundish-go/tundish/domain/advice"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/outbox"
)

// Outbox holds the settings under the outbox key. A zero field selects the default (OUT-16).
type Outbox struct {
	outbox.Config
	Drain  time.Duration // how long a worker waits for its sends at shutdown
	Routes []Route
	value  // the section's file and line, which the method Wrong puts into errors
}

// Route specifies how prompts for matching workspaces are delivered.
type Route struct {
	Workspace  string // a pattern; empty matches everything
	Deliver    string // an unparsed SPEC such as exec:PROGRAM, as are Verify and Ledger
	Verify     string
	Ledger     string
	Idempotent bool
	Order      outbox.Order
	value      // the route's file and line, which the method Wrong puts into errors
}

// keys lists the keys that a mapping may have.
type keys []key

// key is one key of a mapping. The type of target decides which values it accepts, and where they
// go: see value.read.
type key struct {
	name   string
	target any
}

// read reads the value of the key with that name, or returns an error that lists the known keys.
func (k keys) read(name string, v value) error {
	names := make([]string, len(k))
	for i, known := range k {
		if known.name == name {
			return v.read(known.target)
		}
		names[i] = known.name
	}
	return v.errorf("this key is not known; known here are %s", strings.Join(names, ", "))
}

// keys returns the keys at the top level of the file.
func (c *Config) keys(home func() (string, error)) keys {
	return keys{
		{"format", func(v value) error {
			if v.node.Kind != yaml.ScalarNode || v.node.ShortTag() != "!!int" || v.node.Value != "1" {
				return v.errorf("%s is not a format that this version reads; use 1", v.describe())
			}
			return nil
		}},
		{"database", func(v value) error { return c.readDatabase(v, home) }},
		{"container_only", &c.ContainerOnly},
		{"queues", func(v value) error {
			c.Queues = map[string]inbox.Retention{}
			return v.forEachKey(func(queue string, v value) error {
				if err := inbox.CheckQueue(queue); err != nil {
					return v.errorf("%v", err)
				}
				if note := advice.PatternNote(queue); note != "" {
					c.Warnings = append(c.Warnings, v.place()+": "+note+"; give each queue a key of its own")
				}

				var limits inbox.Retention
				err := v.read(keys{{"max_items", &limits.MaxItems}, {"max_age", (*seconds)(&limits.MaxAge)}})
				c.Queues[queue] = limits
				return err
			})
		}},
		{"outbox", c.Outbox.keys()},
		{"listen", c.Listen.keys(home)},
		{"watch", c.Watch.keys(home)},
		{"notify", c.Notify.keys(home)},
		{"last_words", func(v value) error {
			isOn := true
			err := v.read(&isOn)
			c.NoLastWords = !isOn
			return err
		}},
	}
}

// keys returns the keys under outbox. Most come from domain/outbox, which also has their defaults
// and limits.
func (o *Outbox) keys() keys {
	var all keys
	for _, s := range outbox.Settings(&o.Config) {
		all = append(all, key{s.Key, s.Value})
	}

	return append(all, key{"drain", &o.Drain}, key{"routes", func(v value) error {
		if v.node.Kind != yaml.SequenceNode || v.node.ShortTag() != "!!seq" {
			return v.errorf("%s is not a list of routes", v.describeDiscreetly())
		}

		for i, node := range v.node.Content {
			r := Route{value: value{node, v.file, node.Line, v.key + "[" + strconv.Itoa(i) + "]", v.warnings}}
			if err := r.read(r.keys()); err != nil {
				return err
			}
			if r.Deliver == "" {
				return r.Wrong("deliver", "the key is missing; name a receiver, such as exec:PROGRAM")
			}
			o.Routes = append(o.Routes, r)
		}
		return nil
	}})
}

func (r *Route) keys() keys {
	return keys{
		{"workspace", &r.Workspace}, {"deliver", &r.Deliver}, {"verify", &r.Verify}, {"ledger", &r.Ledger}, {"idempotent", &r.Idempotent},
		{"order", func(v value) error {
			r.Order = outbox.Order(v.node.Value)
			if r.Order != outbox.OrderDue && r.Order != outbox.OrderStrict && r.Order != outbox.OrderTurns {
				return v.errorf("%s is not an order; write due, strict or turns", v.describe())
			}
			return nil
		}},
	}
}

// Check validates the outbox's settings, and returns an error that gives the line number of the first invalid one. Load
// does not call it, so that the inbox works even if the outbox is misconfigured.
func (o *Outbox) Check() error {
	_, err := o.Complete()
	if field, ok := errors.AsType[*outbox.FieldError](err); ok {
		return o.Wrong(field.Key, field.Reason)
	}
	for _, r := range o.Routes {
		if _, err := path.Match(r.Workspace, ""); err != nil {
			return r.Wrong("workspace", "the pattern "+strconv.Quote(r.Workspace)+" is malformed; close its brackets")
		}
	}
	return err
}
