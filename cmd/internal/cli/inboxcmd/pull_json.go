package inboxcmd

import (
	"errors"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// pullItemJSON is the JSON line of one item. It follows the status line of its subscription.
type pullItemJSON struct {
	Item         int64  `json:"item"`
	Queue        string `json:"queue"`
	Subscription string `json:"subscription"`
	Text         string `json:"text"`
}

// planAsJSON formats a pull's output as one JSON object per line, in the same order as the text
// form (VIEW-2).
func planAsJSON(env *cli.Env, plan inbox.Plan) (out []byte, err error) {
	for _, b := range plan.Batches {
		if !b.Printed {
			continue
		}
		status := app.RowOf(b)
		values := []any{status}
		for i, text := range b.Texts {
			values = append(values, pullItemJSON{b.Items[i], status.Queue, status.Subscription, text})
		}
		for _, value := range values {
			line, err := env.JSONLines([]byte(domain.JSON(value)))
			if err != nil {
				return nil, &domain.Error{
					Code: domain.Output, Text: "the output could not be made", Err: errors.Unwrap(err), Remedy: "nothing was marked as delivered",
				}
			}
			out = append(out, line...)
		}
	}
	return out, nil
}
