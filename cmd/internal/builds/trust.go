package builds

import (
	"context"
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/domain/quote"
)

// UnquotedAppPrefix and an app's login name a state that says that a remark of the app was not
// quoted, although watch.trust had its name.
const UnquotedAppPrefix = "watch/unquoted/"

// trustFindings reports the apps that the user meant to trust. A sandboxed command could forge such a
// state, so an app is reported only while the user's own list has its name (WATCH-8.7, WATCH-11).
func (b *Builds) trustFindings(ctx context.Context) (findings []Finding, err error) {
	states, err := b.Inbox.States(ctx, UnquotedAppPrefix)
	if err != nil {
		return nil, err
	}

	for _, state := range states {
		login := strings.TrimPrefix(state.Name, UnquotedAppPrefix)
		if quote.LacksAppSuffix(b.Trust(), login) {
			findings = append(findings, Finding{
				Key: state.Name, Topic: "review app", Once: true, Command: []string{"docs", "ci"},
				Text:   fmt.Sprintf("the reviews of %s wake nobody, because watch.trust has its name without [bot]", login),
				Remedy: fmt.Sprintf("write %q in watch.trust", login),
			})
		}
	}
	return findings, nil
}
