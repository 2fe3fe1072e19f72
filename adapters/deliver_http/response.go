package deliverhttp

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/httpsend"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/redact"
)

// maxQuote is how many bytes of a response body are quoted in an error.
const maxQuote = 512

// classifyResponse returns the error for a status other than 2xx. It quotes the excerpt of the body,
// and is classified by [httpsend.Response.MarkByStatus].
func classifyResponse(response httpsend.Response, excerpt, safeAddress, token string, now time.Time) error {
	code := response.StatusCode
	err := fmt.Errorf("%s answered %s", safeAddress, httpsend.DescribeStatus(code, response.Header, token))
	isRedirect := code/100 == 3 // its body usually repeats the target, with the query
	if excerpt != "" && !isRedirect {
		err = fmt.Errorf("%w: %s", err, excerpt)
	}
	return response.MarkByStatus(err, now)
}

// discardAnswer reads the body of a success to its end, because a server that streams an agent's turn
// aborts that turn if its client hangs up (OUT-15.22).
func (d *Deliverer) discardAnswer(body io.Reader) error {
	n, err := io.Copy(io.Discard, io.LimitReader(body, d.answerLimit+1))
	if n > d.answerLimit {
		return fmt.Errorf("the answer is longer than %d MiB", d.answerLimit>>20)
	}
	return err
}

// readExcerpt returns the beginning of the body for an error message, without what it repeats of
// the address. It reads up to maxBodyBytes, so that the receiver can finish its response, and no secret
// is cut in two. Read errors are ignored, because the status has already decided the outcome.
func (d *Deliverer) readExcerpt(body io.Reader, token string) string {
	content, _ := io.ReadAll(io.LimitReader(body, maxBodyBytes))
	text := redact.Echoes(string(content), d.address)
	return quoteBody([]byte(text[:min(len(text), maxQuote+len(token))]), token)
}

// quoteBody turns first, the beginning of a body, into one line. If first contains the token, it
// returns a placeholder instead. First must be long enough to hold the whole of a token that starts
// within the first maxQuote bytes.
func quoteBody(first []byte, token string) string {
	if token != "" && bytes.Contains(first, []byte(token)) {
		return "(its text shows the token and is withheld)"
	}
	first = bytes.TrimSpace(first[:min(len(first), maxQuote)])
	return domain.Truncate(domain.Escape(string(bytes.ToValidUTF8(first, []byte("\uFFFD")))), maxQuote)
}

// redactToken removes the token from an error, in case the receiver has echoed it.
func redactToken(err error, token string) error {
	text := err.Error()
	if token == "" {
		return err
	}
	quoted := strings.Trim(strconv.Quote(token), `"`)
	clean := strings.ReplaceAll(strings.ReplaceAll(text, token, "[token]"), quoted, "[token]")
	if clean == text {
		return err
	}
	return errors.New(clean)
}
