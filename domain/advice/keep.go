package advice

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/ruleflags"
)

// KeptRuleNotes returns a note for each rule that a worker's subscription has kept although a call omitted it, with the
// command that removes the rule (CMD-2.16). Share and consume get one note, because a worker needs both.
func (c Caller) KeptRuleNotes(name string, outcome ruleflags.Outcome) (notes []string) {
	note := func(subject, purpose string, rules ...string) {
		notes = append(notes, fmt.Sprintf("%s keeps %s, because a worker has started on it; %s, run %s",
			name, subject, purpose, c.RemoveRules(name, outcome.Rules, rules...)))
	}

	var leasing []ruleflags.Flag
	var leasingNames []string
	for _, f := range outcome.Kept {
		switch {
		case slices.Contains(ruleflags.Leasing(), f):
			leasing, leasingNames = append(leasing, f), append(leasingNames, f.Name)
		case isExpression(f):
			note("its "+f.Name, "to remove that", f.Name)
		default:
			note(c.Rules(f), "to remove that", f.Name)
		}
	}
	if leasing != nil {
		note(c.Rules(leasing...), "to remove that, which stops its workers and abandons their unfinished jobs", leasingNames...)
	}
	return notes
}

// RemoveRules returns the shell command that removes the named rules from a subscription that has the given rules. Only
// a command can do that to every subscription, because Go and the servers take an empty value as one that was left out
// (CMD-2.10).
func (c Caller) RemoveRules(name string, rules inbox.Rules, names ...string) string {
	return c.changeCommand(name, ruleflags.Removing(rules, names...)...)
}

// changeCommand returns the shell command that changes some rules of a subscription, and adds no subscriber.
func (c Caller) changeCommand(name string, flags ...ruleflags.Flag) string {
	if c.CommandLine != nil {
		return c.CommandLine(append([]string{"subscribe", name}, ruleflags.Words(flags)...)...)
	}

	// Neither the name nor these values have a character that needs quoting.
	words := ruleflags.Words(flags)
	for i, word := range words {
		if word == "" {
			words[i] = "''"
		}
	}
	operands := append([]string{name}, words...)
	if strings.HasPrefix(name, "-") {
		operands = append(words, "--", name)
	}
	return c.program() + " subscribe " + strings.Join(operands, " ")
}

func (c Caller) program() string {
	if c.Database == "" {
		return inbox.Program
	}
	return inbox.Program + " --db " + c.Database
}
