package main

import (
	"strconv"
	"testing"
	"time"
)

// spreadEvents returns so many events in each second of the Unix epoch, at even intervals.
func spreadEvents(eachSecond []int64) map[string]int64 {
	events := map[string]int64{}
	for second, count := range eachSecond {
		for i := range count {
			events[strconv.Itoa(len(events))] = int64(second)*1e6 + i*1e6/count
		}
	}
	return events
}

func TestFleetRateIsOneThatReplicasCanKeepUp(t *testing.T) {
	for _, c := range []struct {
		name, words        string
		published, handled []int64
		want               float64
	}{
		{"workers keep pace", "publish", []int64{50, 100, 100}, []int64{50, 100, 100}, 100},
		{"workers catch up on the warm-up", "publish", []int64{100, 100, 100}, []int64{0, 200, 100}, 100},
		{"workers fall behind", "publish", []int64{100, 100, 100}, []int64{60, 60, 60, 120}, 60},
		{"workers drain a full queue", "drain", []int64{200}, []int64{5, 10, 180, 5}, 180},
	} {
		run := fleetRun{fleetRow: fleetRow{words: c.words}, options: options{warmUp: time.Second, counted: 2 * time.Second}}
		log := fleetLog{published: spreadEvents(c.published), handled: spreadEvents(c.handled)}
		if got := run.rate(log, time.Unix(0, 0)); got < c.want-0.01 || got > c.want+0.01 {
			t.Errorf("%s: got %.2f jobs a second, want %.0f", c.name, got, c.want)
		}
	}
}
