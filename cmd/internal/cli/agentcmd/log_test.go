package agentcmd

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/domain/history"
)

// Rules: LOG-1.9
func TestLogWrapsAtWordsAndNamesEachDayOnce(t *testing.T) {
	night := time.Date(2027, time.January, 15, 23, 0, 0, 0, time.Local)
	mail := []history.Mail{{ID: 7, Queue: "mail:fixer", To: "fixer", Text: "Please rename the configuration."}}
	closedAt := func(at time.Time) history.Entry {
		return history.Entry{Event: history.Event{At: at, Kind: history.Closed, Agent: "app"}}
	}

	var layout logLayout
	size := cli.Size{Columns: 60}
	got := layout.text(size, []history.Entry{
		{Event: history.Event{At: night, Kind: history.Message, Agent: "anna", Items: []int64{7}}, Mail: mail},
		{Event: history.Event{At: night, Kind: history.Woken, Agent: "fixer", Items: []int64{7}}, Mail: mail},
	})
	got += layout.text(size, []history.Entry{closedAt(night), closedAt(night.Add(time.Hour))})

	const want = `Friday, Jan 15
23:00:00  anna  wrote to fixer (mail 7): "Please rename the
            configuration."; fixer was woken
23:00:00  app   closed its session
Saturday, Jan 16
00:00:00  app   closed its session
`
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

// Rules: LOG-6.2
func TestLongJSONNeverReachesTheFirstColumn(t *testing.T) {
	night := time.Date(2027, time.January, 15, 23, 0, 0, 0, time.Local)
	mail := []history.Mail{{ID: 7, Queue: "ci", JSON: `{"a":"日本語日本語日本語日本語23:00:01_app_closed_its_session"}`}}

	var layout logLayout
	got := layout.text(cli.Size{Columns: 41}, []history.Entry{
		{Event: history.Event{At: night, Kind: history.Woken, Agent: "app", Items: []int64{7}}, Mail: mail},
	})

	const want = `Friday, Jan 15
23:00:00  app  was woken by an item in ci
            (mail 7:
            {"a":"日本語日本語日本語日本
            語23:00:01_app_closed_its_ses
            sion"})
`
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}
