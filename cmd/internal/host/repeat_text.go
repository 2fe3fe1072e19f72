package host

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/tundish-go/tundish/domain/inbox"
)

// This file has the lines about mail that was printed before (RCPT-5.3). They begin like a lead, which no item can imitate.

// GoOnLine asks an agent to go on with the mail of a failed turn. items is empty if that turn had only jobs.
func GoOnLine(subscriber, program string, items []int64) string {
	line := leadStart + subscriber + " was in a turn that an error has ended" + inParentheses(items) +
		". Go on with it from where you stopped, unless your user has said otherwise."
	if len(items) > 0 {
		line += " To read it again: " + ShowCommand(program, items)
	}
	return line + "\n"
}

// MentionLine tells an agent how to read items that it may already have acted on.
func MentionLine(subscriber, program string, items []int64) string {
	return leadStart + subscriber + " may not have reached you" + inParentheses(items) +
		". If it has, there is nothing to do. Otherwise read it, and check whether its work is done: " + ShowCommand(program, items) + "\n"
}

// AnsweredLine precedes mail that went to a conversation off the screen.
func AnsweredLine(subscriber string) string {
	return leadStart + subscriber + " was answered in a conversation that your user has left. Check what was done before you act on it:\n"
}

// maxNamedItems is the most ids that NameItems lists.
const maxNamedItems = 100

// NameItems returns words such as "items 3, 4".
func NameItems(items []int64) string {
	var ids []string
	for _, id := range items[:min(len(items), maxNamedItems)] {
		ids = append(ids, strconv.FormatInt(id, 10))
	}

	switch list := strings.Join(ids, ", "); {
	case len(items) == 1:
		return "item " + list
	case len(items) > len(ids):
		return "items " + list + " and " + strconv.Itoa(len(items)-len(ids)) + " more, which tundish log lists"
	default:
		return "items " + list
	}
}

// ShowCommand returns the command that prints one of the items. program may be empty.
func ShowCommand(program string, items []int64) string {
	id := "ID"
	if len(items) == 1 {
		id = strconv.FormatInt(items[0], 10)
	}
	return cmp.Or(program, inbox.Program) + " show " + id
}

func inParentheses(items []int64) string {
	if len(items) == 0 {
		return ""
	}
	return " (" + NameItems(items) + ")"
}
