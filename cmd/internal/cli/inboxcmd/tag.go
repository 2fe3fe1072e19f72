package inboxcmd

import (
	"context"
	"strconv"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// tag is a parsed argument that names an item, such as "17" or "[ci#17]".
type tag struct {
	queue string // empty when only the id was given
	item  int64
}

// parseTag parses the id of an item, or the tag [queue#id] that a pull prints. The
// brackets and the queue are optional (ACK-3).
func parseTag(text string) (tag, error) {
	number, queue := text, ""
	if inner, ok := strings.CutPrefix(text, "["); ok {
		number, ok = strings.CutSuffix(inner, "]")
		if !ok || !strings.Contains(number, "#") {
			number = ""
		}
	}
	if at := strings.LastIndexByte(number, '#'); at >= 0 {
		queue, number = number[:at], number[at+1:]
	}
	id, err := strconv.ParseInt(number, 10, 64)
	if err != nil || id < 1 {
		return tag{}, cli.Usage("it is the number after # in [queue#id]", "%q is not an item's id", domain.Shorten(text))
	}
	return tag{queue, id}, nil
}

// Tags collects the arguments that name an item together with its queue, such as [ci#17], so that
// Check can verify each queue once the database is open.
type Tags []tag

// ID parses an argument that names an item, and keeps its tag for Check.
func (t *Tags) ID(text string) (int64, error) {
	parsed, err := parseTag(text)
	if err == nil && parsed.queue != "" {
		*t = append(*t, parsed)
	}
	return parsed.item, err
}

// IDs calls ID for each argument, and returns the item ids.
func (t *Tags) IDs(args []string) ([]int64, error) {
	ids := make([]int64, 0, len(args))
	for _, arg := range args {
		id, err := t.ID(arg)
		if err != nil && len(args) > 1 && isName(arg) {
			err = cli.Usage("leave it out, and give only the numbers after # in [queue#id]", "%q is not an item's id", domain.Shorten(arg))
		}
		if err != nil {
			return nil, err
		}
		ids = append(ids, id)
	}
	return ids, nil
}

// Check returns an error if a tag's item is in another queue, which means that the tag is mistyped
// or comes from another database. It ignores items that do not exist, because the command itself
// reports those.
func (t *Tags) Check(ctx context.Context, in *app.Internal) error {
	for _, named := range *t {
		item, err := in.Item(ctx, named.item)
		switch {
		case domain.CodeOf(err) == domain.NotFound:
		case err != nil:
			return err
		case named.queue != item.Queue && named.queue != tagQueue(item.Queue):
			return &domain.Error{
				Code: domain.NotFound, Text: "item " + strconv.FormatInt(named.item, 10) + " is in the queue " +
					strconv.Quote(item.Queue) + ", and not in " + strconv.Quote(domain.Shorten(named.queue)),
				Remedy: "copy the tag as it was printed, or give the number alone",
			}
		}
	}
	return nil
}

// tagQueue escapes the name of a queue as printed tags do.
func tagQueue(queue string) string {
	return strings.ReplaceAll(domain.Escape(queue), "]", `\u005d`)
}

// takeSubscription moves a subscription's name from the first operand to --subscription, as people expect after
// "pull NAME". It returns the other operands, of which at least minRest must remain (ACK-3.17).
func takeSubscription(cmd *cobra.Command, args []string, minRest int) []string {
	if len(args) <= minRest || cmd.Flags().Changed("subscription") || !isName(args[0]) {
		return args
	}
	_ = cmd.Flags().Set("subscription", args[0]) // it takes any text once
	return args[1:]
}

// isName reports whether an operand is a subscription's name that cannot be a mistyped id.
func isName(operand string) bool {
	return inbox.CheckSubscription(operand) == nil && unicode.IsLetter(rune(operand[0]))
}
