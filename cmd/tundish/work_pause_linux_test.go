package main_test

import (
	"strings"
	"testing"
)

// Rules: WORK-5.4
func TestRunnerWaitsThroughAPauseAndSaysSo(t *testing.T) {
	q := newJobQueue(t)
	q.run("pause", "--subscription", "night")
	runner := q.launch(q.runner("echo ran >>events"))
	q.await("log", "pause --lift --subscription night")
	if q.read("events") != "" || !strings.Contains(q.read("log"), "1 waiting, 0 dead, paused") {
		t.Errorf("during the pause, the log is:\n%s", q.read("log"))
	}
	q.run("pause", "--lift", "--subscription", "night")
	q.wantExit(runner, 0)
	if q.read("events") != "ran" || strings.Count(q.read("log"), "is paused") != 1 {
		t.Errorf("after the pause, the log is:\n%s", q.read("log"))
	}
}
