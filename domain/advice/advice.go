// Package advice formats a suggested fix for each front end: as flags in a shell, as the arguments of a call to one of
// tundish's servers, or as Go code (SURE-7).
//
// This package is not covered by the guides and may change in any release.
package advice

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/ruleflags"
)

// Language is the interface through which tundish is called.
type Language uint8

// The values of Language. Call covers MCP, JSON-RPC and Python, whose arguments have the same names.
const (
	Go Language = iota
	Shell
	Call
)

// Caller describes who will read a remedy. The zero value represents a Go program.
type Caller struct {
	Language Language
	// These two fields are required only for Shell. Join quotes words for the shell. CommandLine does the same, and also
	// prefixes them with the program and its --db flag.
	Join, CommandLine func(words ...string) string
	// Database is the value of --db, quoted for a shell, in commands for a caller without CommandLine. It may be empty.
	Database string
}

// Choose returns the text for the caller's language.
func (c Caller) Choose(inGo, inShell, inCall string) string {
	return [...]string{Go: inGo, Shell: inShell, Call: inCall}[c.Language]
}

// Reword adapts the remedy in a store's error to the caller. Stores do not know who called them, so they word their
// remedies for a shell. Reword modifies err in place and returns it.
func (c Caller) Reword(err error, inShell, elsewhere string) error {
	if refusal, ok := errors.AsType[*domain.Error](err); ok && c.Language != Shell && strings.Contains(refusal.Remedy, inShell) {
		refusal.Remedy = strings.Replace(refusal.Remedy, inShell, elsewhere, 1)
	}
	return err
}

// Option returns the caller's name for a flag, such as MaxAttempts or max_attempts for "max-attempts".
func (c Caller) Option(flag string) string {
	if flag == "as" {
		return c.Choose("Subscriber", "--as", "the subscriber")
	}
	return c.Choose(goName(flag), "--"+flag, strings.ReplaceAll(flag, "-", "_"))
}

// Rules formats rules as the caller would specify them.
func (c Caller) Rules(flags ...ruleflags.Flag) string {
	if c.Language == Shell {
		return c.Join(ruleflags.Words(flags)...)
	}
	rules := make([]string, len(flags))
	for i, f := range flags {
		if c.Language == Go {
			rules[i] = c.Option(f.Name) + ": " + goValue(f)
		} else {
			rules[i] = c.Option(f.Name) + " " + jsonValue(f)
		}
	}
	return strings.Join(rules, ", ")
}

// Subscribe formats the call that adds a subscriber to a subscription and sets its rules, if any are given. An empty
// subscriber is replaced by a placeholder.
func (c Caller) Subscribe(name, subscriber string, rules ...ruleflags.Flag) string {
	subscriber = cmp.Or(subscriber, "WHO")
	if c.Language == Shell {
		return c.CommandLine(append([]string{"subscribe", name, "--as", subscriber}, ruleflags.Words(rules)...)...)
	}
	var goRules, callRules string
	if len(rules) > 0 {
		goRules, callRules = ", Rules: &inbox.Rules{"+c.Rules(rules...)+"}", " and "+c.Rules(rules...)
	}
	if c.Language == Go {
		return fmt.Sprintf("Subscribe(ctx, app.Subscribe{Name: %q, Subscriber: %q%s})", name, subscriber, goRules)
	}
	return fmt.Sprintf("subscribe, giving %q, the subscriber %q%s", name, subscriber, callRules)
}

// CheckRules is like [inbox.Rules.Check]. If the only problem is that one setting requires another, the remedy names
// the missing setting.
func (c Caller) CheckRules(rules inbox.Rules) error {
	err := rules.Check()
	if err == nil {
		return nil
	}
	limited, leasing := rules, rules
	limited.Limit = cmp.Or(rules.Limit, 1)
	leasing.Share, leasing.Consume = inbox.One, inbox.OnAck
	refusal, _ := errors.AsType[*domain.Error](err)
	switch {
	case limited.Check() == nil:
		refusal.Remedy = "for the newest item, add " + c.Rules(ruleflags.Flag{Name: "limit", Value: "1"})
	case rules.OrderByKey && leasing.Check() == nil:
		refusal.Remedy = "use " + c.Rules(ruleflags.Leasing()...)
	case c.Language != Go: // they spell a choice such as on_ack with a hyphen
		refusal.Remedy = strings.ReplaceAll(refusal.Remedy, "_", "-")
	}
	return refusal
}

// goName turns "on-ack" into "OnAck".
func goName(dashed string) string {
	var name strings.Builder
	for word := range strings.SplitSeq(dashed, "-") {
		name.WriteString(strings.ToUpper(word[:1]) + word[1:])
	}
	return name.String()
}

func goValue(f ruleflags.Flag) string {
	switch f.Name {
	case "share", "consume", "select":
		return "inbox." + goName(f.Value)
	case "start":
		return "inbox.Start" + goName(f.Value)
	case "lease", "every":
		seconds, _ := inbox.ParseDuration(f.Value) // ruleflags has written it
		return strconv.FormatInt(seconds, 10)
	}
	return jsonValue(f)
}

func jsonValue(f ruleflags.Flag) string {
	if f.IsSwitch() || f.Name == "limit" || f.Name == "max-attempts" {
		return f.Value
	}
	return domain.JSON(f.Value)
}
