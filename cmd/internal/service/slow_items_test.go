package service_test

import (
	"io"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/test/servicetest"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports"
)

// Rules: PULL-15.14
func TestASlowItemIsNamedUntilItIsReadAndItsReaderIsToldOnce(t *testing.T) {
	s := servicetest.Open(t, memory.New().Open(), ports.SystemClock())
	ctx, in := t.Context(), s.Inbox
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	rules := inbox.DefaultRules("q")
	rules.Filter = "true"
	must(s.Subscribe(ctx, app.Subscribe{Name: "s", Subscriber: "w", Rules: &rules}))
	must(in.Publish(ctx, app.Message{Queue: "q", Payload: []byte("1")}))
	bound := inbox.BoundSubscription{Subscription: inbox.Subscription{Rules: rules}, Binding: inbox.Binding{Subscription: "s", Subscriber: "w"}}

	timeOut := func() (mail string, findings []service.Finding) {
		state, err := in.State(ctx, inbox.SlowItemState(bound.Binding))
		must(nil, err)
		record := []byte(domain.JSON(inbox.ParseSlowItem(state.Data).AfterTimeout(bound, 1, 0)))
		must(in.CommitState(ctx, app.StateChange{Name: state.Name, Version: state.Version, Data: func([]int64) ([]byte, error) { return record, nil }}))
		must(nil, service.TellOfSlowItems(ctx, in, []app.Skip{{Subscription: "s"}}, "tundish"))

		var out strings.Builder
		must(s.Pull(ctx, app.Pull{Subscription: "mail:w", Subscriber: "w"}, &out))
		findings, err = s.SlowItemFindings(ctx)
		must(nil, err)
		return out.String(), findings
	}

	const remedy = "tundish pull s --as w"
	if mail, findings := timeOut(); mail != "" || len(findings) > 0 {
		t.Errorf("after one timeout: %q, %+v", mail, findings)
	}
	if mail, findings := timeOut(); !strings.Contains(mail, remedy) || len(findings) != 1 {
		t.Errorf("after two timeouts: %q, %+v", mail, findings)
	}
	mail, findings := timeOut()
	if mail != "" || len(findings) != 1 || !strings.HasPrefix(findings[0].Text, "item 1 ") || !strings.HasSuffix(findings[0].Remedy, remedy) {
		t.Errorf("after three timeouts: %q, %+v", mail, findings)
	}

	must(in.Pull(ctx, app.Pull{Subscription: "s", Subscriber: "w"}, io.Discard))
	if findings, err := s.SlowItemFindings(ctx); err != nil || len(findings) > 0 {
		t.Errorf("after the pull: %+v, %v", findings, err)
	}
}
