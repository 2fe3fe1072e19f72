package httpsend

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// Rules: OUT-15.9
func TestOnlyALate503WithoutRetryAfterHasAnUnknownOutcome(t *testing.T) {
	for _, c := range []struct {
		status     int
		retryAfter string
		delay      time.Duration
		want       outbox.Outcome
	}{
		{status: 503, delay: 30 * time.Second, want: outbox.UnknownOutcome},
		{status: 503, delay: 10*time.Second + time.Millisecond, want: outbox.UnknownOutcome},
		{status: 503, delay: 10 * time.Second, want: outbox.TransientOutcome},
		{status: 503, delay: 3 * time.Second, want: outbox.TransientOutcome},
		{status: 503, retryAfter: "5", delay: 30 * time.Second, want: outbox.TransientOutcome},
		{status: 503, retryAfter: "0", delay: 30 * time.Second, want: outbox.TransientOutcome},
		{status: 429, delay: 30 * time.Second, want: outbox.TransientOutcome},
	} {
		response := Response{Response: &http.Response{StatusCode: c.status, Header: http.Header{}}, Delay: c.delay}
		if c.retryAfter != "" {
			response.Header.Set("Retry-After", c.retryAfter)
		}
		if got, _ := outbox.OutcomeOf(response.MarkByStatus(errors.New("refused"), time.Now())); got != c.want {
			t.Errorf("%+v: got the outcome %v", c, got)
		}
	}
}

// Rules: OUT-15.9
func TestTheDelayOfAResponseCountsFromTheFirstByte(t *testing.T) {
	const pause = 50 * time.Millisecond // the sleeps are what is being measured
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { time.Sleep(pause) }))
	defer server.Close()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, server.URL, nil)
	if err != nil {
		t.Fatal(err)
	}

	var readyAt time.Time
	response, err := Dialer{Timeout: time.Minute}.Do(request, func() error {
		time.Sleep(pause) // this one must not count
		readyAt = time.Now()
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if longest := time.Since(readyAt); response.Delay < pause || response.Delay > longest {
		t.Errorf("the delay is %v, want between %v and %v", response.Delay, pause, longest)
	}
}
