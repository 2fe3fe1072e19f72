// This program was written against the release 8954868. Never adapt it to a later one.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"

	deliverinbox "github.com/tundish-go/tundish/adapters/deliver_inbox"
	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// ownStore has the methods of the port and no optional ones, like a store outside this module.
type ownStore struct{ storage.Store }

func main() {
	ctx := context.Background()
	var database *memory.Database = memory.New()
	mail := must(app.New(app.Options{Store: ownStore{database.Open()}, Expressions: jq.New(), Payloads: payload.New()}))
	rules := inbox.DefaultRules("ci")
	rules.Filter, rules.Consume = ".payload.ok | not", inbox.OnAck
	must(mail.Subscribe(ctx, app.Subscribe{Name: "red", Subscriber: "ann", Rules: &rules}))
	for _, release := range []inbox.When{{}, must(inbox.ParseWhen("1h"))} {
		var done app.Published = must(mail.Publish(ctx, app.Message{Queue: "ci", Payload: []byte(`{"ok":false}`), Release: release}))
		fmt.Println("item:", done.ID, "scheduled:", done.Scheduled)
	}
	fmt.Println("waiting:", len(must(mail.ListScheduled(ctx, "ci", -1))))

	pull := app.Pull{Subscription: "red", Subscriber: "ann"}
	var watcher *app.Watcher = must(mail.Watch(pull))
	var pending app.Pending = must(watcher.Look(ctx))
	fmt.Println("pending:", pending.Items)
	must(mail.Pull(ctx, pull, bufio.NewWriter(os.Stdout)))
	must(mail.Ack(ctx, app.Ack{Item: 1, Subscriber: "ann"}))
	fmt.Println(inbox.Cut(inbox.ItemText(inbox.Item{ID: 1, Queue: "ci", Payload: []byte(`"a rather long text"`)}, inbox.OnAck, nil, 20, ""), 20, "more"))

	service := must(outbox.New(outbox.Options{Store: database.Open()}))
	must(service.Accept(ctx, "web", "ses_1", "ann", "chat-1", "run the tests", nil))
	must(service.RunOnce(ctx, func(_ context.Context, workspace, session string, e outbox.Entry) error {
		_, err := fmt.Println(workspace, session, e.Text)
		return err
	}))
	fmt.Println("Run needs a deliverer:", service.Run(ctx, nil, 0) != nil)
	fmt.Println("kind:", must(deliverinbox.New("prompts", func(context.Context, deliverinbox.Message) error { return nil })).Kind())
	_, err := outbox.Config{LeaseTTL: 1}.Complete()
	field, _ := errors.AsType[*outbox.FieldError](err)
	fmt.Println("wrong:", field.Key)
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
