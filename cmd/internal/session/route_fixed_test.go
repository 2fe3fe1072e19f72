package session

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/recipes"
)

// Rules: REC-5.1
func TestAFixedBuildWakesNoSession(t *testing.T) {
	d := newDesk(t)
	w := d.claude(d.clone("app", "me/app", "fix/login"), "app.claude")
	recipe, _ := recipes.Find("github-ci")
	build := func(id, conclusion string) {
		event := strings.NewReplacer("8123456789", id, "failure", conclusion).Replace(string(recipe.Sample))
		_, err := d.inbox.Publish(t.Context(), app.Message{Queue: recipe.Queue, Payload: []byte(event)})
		d.must(err)
	}
	build("1", "failure")
	build("2", "success")
	d.isEmpty(w.woken())
	build("3", "failure")
	got := w.woken()
	d.has(got, "test failed")
	d.has(got, "gh run view 3 ")
}
