package web

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
	"github.com/tundish-go/tundish/domain/tasks"
)

// threeJobs returns a rig whose queue "todo" has a job that is done, one that is running and one that is waiting.
func threeJobs(t *testing.T) *rig {
	r := newRig(t)
	rules := inbox.DefaultRules("todo")
	rules.Share, rules.Consume, rules.Limit = inbox.One, inbox.OnAck, 2
	r.subscribe("night", "worker", rules)
	for range 3 {
		r.publish("todo", "", `"Fix <b> in C:\\temp"`)
	}
	r.pull("night", "worker")
	_, err := r.inbox.Ack(t.Context(), app.Ack{Item: 1, Subscriber: "worker"})
	r.must(err)
	return r
}

// Rules: JOB-5.4, ASK-3.3
func TestPagesCountJobsAndShowTheirText(t *testing.T) {
	r := threeJobs(t)
	counts := []string{">1 done<", ">1 running<", ">1 waiting<", ">0 dead<", `<svg class="bar"`}
	text := `>Fix &lt;b&gt; in C:\temp<`
	for path, wanted := range map[string][]string{"/": counts, "/queue?name=todo": append(counts, text), "/item?id=1": {text}} {
		page := r.get(path)
		for _, want := range wanted {
			if !strings.Contains(page, want) {
				t.Errorf("%s lacks %s", path, want)
			}
		}
	}
}

func TestBarKeepsASingleJobVisible(t *testing.T) {
	for counts, want := range map[jobs.Counts]string{
		{}: "[]", {Done: 10000, Dead: 1}: "[{done 0 989} {dead 989 1000}]", {Done: 1, HeldUp: 1}: "[{done 0 500} {waiting 500 1000}]",
	} {
		if got := fmt.Sprint(jobBar{service.Progress{Counts: counts}}.Segments()); got != want {
			t.Errorf("%v: %s", counts, got)
		}
	}
}

// Rules: JOB-7.4
func TestButtonCancelsAJobAfterAQuestion(t *testing.T) {
	r := threeJobs(t)
	r.subscribe("news", "ann", inbox.DefaultRules("news"))
	r.publish("news", "", "1")
	for path, want := range map[string]int{"/queue?name=todo": 2, "/item?id=1": 0, "/item?id=2": 1, "/item?id=4": 0} {
		if got := strings.Count(r.get(path), "/do/cancel"); got != want {
			t.Errorf("%s has %d buttons", path, got)
		}
	}
	question := r.press("cancel", "item", "2", "back", "/queue?name=todo")
	inOrder(t, question, "worker has begun job 2")
	if page := r.click(question, "Cancel the job"); !strings.Contains(page, "was cancelled.") || strings.Contains(page, `id="item-2"`) || !strings.Contains(page, ">0 running<") {
		t.Error(page)
	}
}

// Rules: JOB-7.4, JOB-7.5
func TestButtonCancelsAJobBeforeItsQueueHasASubscription(t *testing.T) {
	r := newRig(t)
	r.publish("todo", "", `"wrong"`)
	if !strings.Contains(r.get("/item?id=1"), "/do/cancel") {
		t.Error("there is no button")
	}
	inOrder(t, r.click(r.press("cancel", "item", "1"), "Delete the item"), "was deleted.")
}

// Rules: ASK-3.4
func TestPagesShowATaskByItsTitle(t *testing.T) {
	r := newRig(t)
	rules := inbox.DefaultRules("todo")
	rules.Share, rules.Consume, rules.MaxAttempts = inbox.One, inbox.OnAck, 1
	r.subscribe("night", "worker", rules)
	key := tasks.Key{Title: strings.Repeat("a", 16), Occurrence: 1}.String()
	r.publish("todo", key, `"Add tests\n\nThis task is from the checklist."`)
	question := r.press("cancel", "item", "1")
	r.pull("night", "worker")
	r.fail(1, "")

	for name, page := range map[string]string{"the queue": r.get("/queue?name=todo"), "the dead letters": r.get("/"), "the question": question} {
		if !strings.Contains(page, "Add tests") || strings.Contains(page, "checklist") || strings.Contains(page, key) {
			t.Errorf("%s shows more or less than the title:\n%s", name, page)
		}
	}
	inOrder(t, r.get("/item?id=1"), "<title>", "#1 Add tests", "<h1>Add tests</h1>")
	lacks(t, r.get("/item?id=1")+r.get("/queue?name=todo"), key, ">Key<")
}
