package rest

import (
	"errors"
	"net/http"

	"github.com/tundish-go/tundish/cmd/internal/builds/recording"
	"github.com/tundish-go/tundish/domain"
)

// witnessStatus records how a request has ended, but nothing of its answer.
func (c *Client) witnessStatus(path string, err error) {
	status, _ := errors.AsType[statusError](err)
	if err == nil {
		status = http.StatusOK
	} else if domain.CodeOf(err) == domain.Busy {
		status = http.StatusTooManyRequests
	}
	if c.Witness != nil {
		c.Witness(recording.Answer{Path: path, Status: int(status)})
	}
}

// witnessBody records what may be kept of an answer.
func (c *Client) witnessBody(path string, body []byte, isDecoded, hasNext bool) {
	if c.Witness == nil {
		return
	}
	answer := recording.Answer{Path: path, Status: http.StatusOK, HasNext: hasNext}
	if isDecoded {
		answer.JSON = c.dialect.Recorded.Reduce(body)
	} else {
		answer.Shape = recording.Shape(body)
	}
	c.Witness(answer)
}
