package librarytest

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
)

// Rules: SES-8.7, SES-8.8
func TestEachStoreRemovesASessionWithItsMail(t *testing.T) {
	onBoth(t, func(t *testing.T, database string) {
		box, ctx := open(t, database), t.Context()
		in := app.InternalOf(box.Inbox)
		for _, folder := range []string{"app", "blog"} {
			must(in.ReserveFolder(ctx, folder, "/src/"+folder))
			check(in.OpenSession(ctx, folder+".claude", nil))
			must(box.Send(ctx, app.Send{From: "ann", To: folder + ".claude", Text: "letter"}))
			check(in.CloseSession(ctx, folder+".claude"))
		}
		identities := map[string]string{"app.claude": "/src/app", "blog.claude": "/an/earlier/blog"}
		messages := func(name string) int { return len(payloads(t, box, app.List{Queue: "mail:" + name})) }

		equal(t, "done within the grace", must(in.RemoveSessions(ctx, identities, time.Hour)), []string{"blog.claude"})
		equal(t, "messages within the grace", messages("app.claude"), 1)

		equal(t, "done after it", must(in.RemoveSessions(ctx, identities, 0)), []string{"blog.claude", "app.claude"})
		equal(t, "messages after it", messages("app.claude"), 0)
		equal(t, "messages of another folder's session", messages("blog.claude"), 1)
		equal(t, "the stem of the next folder", must(in.ReserveFolder(ctx, "app", "/new/app")), "app")
	})
}
