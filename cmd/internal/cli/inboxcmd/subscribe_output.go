package inboxcmd

import (
	"encoding/json"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// reportSubscribed prints the result of tundish subscribe, with its notes.
func reportSubscribed(env *cli.Env, request app.Subscribe, done service.Subscribed, usesRecipe bool) {
	if env.JSON {
		env.PrintJSON(subscribedOf(request, done.Subscribed, done.Notes))
	} else {
		PrintSubscribed(env, request.Name, request.Subscriber, done.Subscribed)
		printRules(env, done.Rules, usesRecipe)
	}
	env.Notes(done.Notes)
	if !env.JSON && env.IsScreen(env.Stdout) {
		env.Notes(done.Hints)
	}
}

// PrintSubscribed prints what a subscribe has changed, without the rules.
func PrintSubscribed(env *cli.Env, name, who string, done app.Subscribed) {
	switch {
	case done.Created:
		env.Print("created %s\n", name)
	case done.MovedFrom != "":
		env.Print("moved %s from %s; its positions, acks, and leases were reset\n", name, domain.Escape(done.MovedFrom))
	case done.Same && env.IsScreen(env.Stdout): // programs always get "replaced the rules" (CMD-0)
		if !done.Bound {
			env.Print("nothing has changed\n")
		}
	case done.Replaced:
		env.Print("replaced the rules of %s\n", name)
	}
	if done.Bound {
		env.Print("bound %s to %s\n", who, name)
	}
}

// printRules prints the rules as JSON for a program, and in words for a person (CMD-0.6).
func printRules(env *cli.Env, rules inbox.Rules, usesRecipe bool) {
	switch {
	case !env.IsScreen(env.Stdout):
		env.Print("rules: %s\n", rules.JSON())
	case !usesRecipe: // the rules of a recipe fill a screen
		var fields cli.Fields
		addRules(&fields, service.SubscriptionInfo{Queue: rules.Queue, Rules: rules})
		env.PrintFields("  ", fields)
	}
}

type subscribedJSON struct {
	Subscription string          `json:"subscription"`
	Subscriber   string          `json:"subscriber"`
	Created      bool            `json:"created"`
	Replaced     bool            `json:"replaced"`
	MovedFrom    string          `json:"moved_from,omitempty"`
	Bound        bool            `json:"bound"` // this call added the subscriber
	Rules        json.RawMessage `json:"rules"`
	SharedWith   []string        `json:"shared_with,omitempty"` // the other subscribers, whose rules were replaced too
	Lost         []int64         `json:"lost,omitempty"`        // leased items that will not be delivered again
	Notes        []string        `json:"notes,omitempty"`       // as on standard error
}

func subscribedOf(request app.Subscribe, done app.Subscribed, notes []string) subscribedJSON {
	return subscribedJSON{
		request.Name, request.Subscriber, done.Created, done.Replaced, done.MovedFrom, done.Bound,
		json.RawMessage(done.Rules.JSON()), done.SharedWith, done.Lost, notes,
	}
}
