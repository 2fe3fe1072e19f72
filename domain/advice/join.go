package advice

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/ruleflags"
)

// maxRepeatedBytes is the longest expression that a remedy repeats.
const maxRepeatedBytes = 300

// JoinError is the error for a subscribe call that would implicitly change a setting (CMD-2.13). It has code Invalid.
type JoinError struct {
	Caller           Caller
	Name, Subscriber string
	Join             ruleflags.Join
	Recipe           []ruleflags.Flag // the flags that produced the filter and template, if a recipe was used
}

func (e *JoinError) Error() string { return e.Unwrap().Error() }

// Unwrap returns the underlying error, whose remedy suggests the two calls that the user may have intended.
func (e *JoinError) Unwrap() error {
	stored, next := e.Join.Unasked()
	keeping := e.Join.Keeping(e.Caller.Language == Go || e.Recipe != nil)
	return &domain.Error{
		Code: domain.Invalid, Text: e.cause("adding " + e.Subscriber),
		Remedy: fmt.Sprintf("to join it and keep that, %s; to replace its rules for all subscribers, %s", e.call(keeping, stored), e.call(e.Join.Replacing(), next)),
	}
}

// ForWorker returns the error reworded for a consumer, which has no way to specify these settings.
func (e *JoinError) ForWorker() error {
	leasing := append([]ruleflags.Flag{ruleflags.Queue(e.Join.Next.Queue)}, ruleflags.Leasing()...)
	return &domain.Error{
		Code: domain.Invalid, Text: e.cause("a new worker"),
		Remedy: "to leave it as it is, give the worker a subscription with a new name; to make its items jobs for all subscribers, first " + e.call(leasing, nil),
	}
}

func (e *JoinError) cause(action string) string {
	stored, next := e.Join.Unasked()
	return fmt.Sprintf("the subscription %q has %s, which %s would change to %s", e.Name, e.Caller.Rules(stored...), action, e.Caller.Rules(next...))
}

// call tells the caller to subscribe with some flags. If one line cannot hold their expressions, it only names the
// flags that the refused call has lacked.
func (e *JoinError) call(flags, lacking []ruleflags.Flag) string {
	if e.Recipe != nil && flags != nil {
		flags = append(slices.DeleteFunc(flags, isExpression), e.Recipe...)
	}
	isUnwieldy := func(f ruleflags.Flag) bool {
		return len(f.Value) > maxRepeatedBytes || e.Caller.Language == Shell && strings.ContainsAny(f.Value, "\n\t")
	}
	if slices.ContainsFunc(flags, isUnwieldy) {
		return "try again with " + e.Caller.Rules(lacking...)
	}
	return e.Caller.Choose("call ", "run ", "call ") + e.Caller.Subscribe(e.Name, e.Subscriber, flags...)
}

func isExpression(f ruleflags.Flag) bool { return f.Name == "filter" || f.Name == "template" }
