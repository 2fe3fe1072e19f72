// This program was written against the release 0.4.0. Never adapt it to a later one.
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/domain/forge"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	ctx := context.Background()
	check(os.WriteFile("tundish.yml", []byte("format: 1\ndatabase: inbox.db\n"), 0o600))
	box, err := tundish.Open(ctx, tundish.Options{Config: "tundish.yml"})
	check(err)
	defer box.Close()

	// A route without a deliverer uses the function that RunOnce gets.
	prompts, err := box.Outbox(outbox.Options{Routes: []outbox.Route{{Workspace: "web"}}})
	check(err)
	_, err = prompts.Accept(ctx, "web", "ses_1", "ann", "chat-1", "run the tests", nil)
	check(err)
	_, err = prompts.RunOnce(ctx, func(_ context.Context, workspace, session string, e outbox.Entry) error {
		_, err := fmt.Println(workspace, session, e.Text)
		return err
	})
	check(err)

	seen := map[forge.Remark]bool{{}: true}
	fmt.Println("a remark can be a key:", seen[forge.Remark{}])
}
