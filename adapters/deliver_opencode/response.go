package deliveropencode

import (
	"cmp"
	"encoding/json"
	"fmt"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/httpsend"
	"github.com/tundish-go/tundish/domain/quote"
	"github.com/tundish-go/tundish/internal/lib/redact"
)

// maxQuote is how many bytes of a response are quoted in an error.
const maxQuote = 300

// classify returns nil for a status of 2xx. Otherwise it returns an error that describes the
// response, classified by [httpsend.Response.MarkByStatus].
func (r response) classify(now time.Time) error {
	return r.MarkByStatus(r.err(), now)
}

// err describes the response as an error. It quotes the server's message, unless that contains a
// secret.
func (r response) err() error {
	err := fmt.Errorf("opencode answered %s", httpsend.DescribeStatus(r.StatusCode, r.Header, r.secrets...))
	var body struct {
		Data struct {
			Message string `json:"message"`
		} `json:"data"`
		Message string `json:"message"` // of version 2
	}
	if json.Unmarshal(r.body, &body) != nil {
		return err
	}
	if text := cmp.Or(body.Data.Message, body.Message); text != "" && !containsSecret(text, r.secrets) {
		err = fmt.Errorf("%w: %s", err, quote.Shorten(redact.Echoes(text, r.base), maxQuote))
	}
	return err
}
