package app_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
)

func (h *house) built(id int, branch, conclusion string) {
	h.publish("q", fmt.Sprintf(`{"workflow_run":{"id":%d,"head_sha":"a","head_branch":%q,"conclusion":%q}}`, id, branch, conclusion))
}

func failedBuilds(changes string) *inbox.Rules {
	r := rules(changes)
	r.Filter = `"fixed builds" as $withdraw | .payload.workflow_run?.conclusion == "failure"`
	r.Template = `"run \(.payload.workflow_run.id)"`
	return r
}

// Rules: REC-5.1, REC-5.3
func TestFixedBuildsAreNoMail(t *testing.T) {
	for _, changes := range []string{"", "share=one", "select=latest limit=5", "select=latest_per_key"} {
		h := newHouse(t)
		h.subscribe("s", "w", failedBuilds(changes))
		h.subscribe("t", "other", rules(""))
		h.built(1, "a", "failure")
		h.built(2, "b", "failure")
		h.built(3, "c", "failure")
		h.built(4, "c", "success")
		h.built(5, "a", "success")
		h.built(6, "a", "failure")
		all, err := h.FilteredOverview(context.Background())
		h.must(err)
		if unread := all.Subscriptions[0].Subscribers[0].Unread; unread != 2 {
			t.Errorf("%s: %d are unread", changes, unread)
		}
		h.want(h.pull("s", "w"), s(2, 0, 0, 0, 0, 0, 0), "run 2", "run 6")
		h.want(h.pull("s", "w"))
		if got := h.pull("t", "other"); !strings.Contains(got, "delivered=6") {
			t.Errorf("another subscription gets\n%s", got)
		}
	}
}

// Rules: REC-5.1
func TestFixIsSoughtAThousandItemsAhead(t *testing.T) {
	h := newHouse(t)
	h.subscribe("s", "w", failedBuilds(""))
	h.built(1, "a", "failure")
	h.built(2, "a", "failure")
	h.fill("q", 999)
	h.built(3, "a", "success")
	h.want(h.pull("s", "w"), s(1, 1, 0, 0, 0, 0, 0), "run 1")
}

// Rules: REC-5.3
func TestAFixedBuildIsNotDropped(t *testing.T) {
	h := newHouse(t)
	h.limits["q"] = inbox.Retention{MaxItems: 100, MaxAge: 60}
	h.subscribe("s", "w", failedBuilds(""))
	h.built(1, "a", "failure")
	h.built(2, "b", "failure")
	h.built(3, "a", "success")
	h.at(5000)
	h.built(4, "c", "failure")
	h.want(h.pull("s", "w"), s(1, 0, 0, 0, 0, 1, 0), "run 4")
}
