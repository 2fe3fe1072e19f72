package outbox

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"time"
)

// Rules: OUT-22.10
func TestRestartedWorkerLogsItsWaitAndTheVerification(t *testing.T) {
	bubble(t, func(r *rig) {
		var log bytes.Buffer
		dead, s := r.service(Options{}), r.service(Options{Log: slog.New(slog.NewTextHandler(&log, nil))})
		s.SetVerifier(func(ctx, string, string, Entry) Verdict { return VerdictDelivered })
		id := r.accept(dead, "s", "first")
		r.accept(dead, "s", "second")
		r.crash(dead, "s")
		wasStale := r.entry(s, id).StaleLease
		wait(time.Minute)
		if wasStale || !r.entry(s, id).StaleLease {
			r.Error("the interrupted entry does not show when its lease has ended")
		}
		stop := r.run(s)
		wait(time.Minute)
		stop()
		for text, times := range map[string]int{"sessions=1 wait=20s": 1, "msg=delivered": 2, "verified=true": 1} {
			if strings.Count(log.String(), text) != times {
				r.Errorf("want %q %d times in\n%s", text, times, &log)
			}
		}
	})
}
