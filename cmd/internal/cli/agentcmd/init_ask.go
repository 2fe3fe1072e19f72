package agentcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/setup"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
)

// mayAsk reports whether a person is at the terminal, and has not given --yes.
func (c *initCall) mayAsk() bool { return c.env.IsInteractive() && !c.yes }

// offer holds the texts with which init describes an optional feature to the user. Each text is
// short enough for one line of the recommendation on an 80-column terminal.
type offer struct {
	title   string
	benefit string
	price   string // what the feature costs, or what risk it adds
}

func offerOf(f setup.Feature) offer {
	return [...]offer{
		setup.Waking: {"Waking", "Mail wakes idle agents.", "Each wake-up costs a request to the model."},
		setup.Watching: {
			"Builds", "Failed builds and reviews reach the agent that pushed.", "While sessions are open, tundish polls with your login.",
		},
		setup.Servers: {
			"Servers", "Agents hear of builds on your GitLab and Gitea servers.", "This adds them to your configuration of tundish.",
		},
		setup.TrustedApps: {
			"Review apps", "Agents also hear Copilot, CodeRabbit and similar apps.", "An app can repeat what strangers wrote.",
		},
		setup.Notifications: {
			"Notifications", "Your desktop tells you when an agent is stuck on you.", "This adds a command to your configuration of tundish.",
		},
		setup.Permissions: {
			"Permissions", "Agents answer mail without asking you, even in a sandbox.", "Sandboxed commands can then read and forge all mail.",
		},
		setup.Instructions: {
			"Instructions", "Agents fix builds, follow reviews and take tasks from mail.", "They then commit and push to their branch without asking.",
		},
		setup.NewInstructions: {
			"Instructions", "Your agents' instructions are outdated; this renews them.", "The new text may let agents do more without asking.",
		},
	}[f]
}

// ask asks the user about the features that no flag and no earlier run has decided, and adds the
// answers to the request. If no flag chooses a role, a feature or a subscription, it asks one
// question about all features. Otherwise it asks about each feature separately (SES-1).
func (c *initCall) ask(ctx context.Context) error {
	q, err := setup.OpenQuestions(ctx, c.deps, c.request)
	if err != nil {
		return err
	}

	for _, sentence := range q.SkippedLogins {
		c.say(wrap(sentence, ""))
	}

	switch {
	case c.request.Preview:
		c.previewTrust(q)
		return nil
	case c.request.IsPlain():
		c.suggestsLogin = q.LacksLogin
		return c.recommend(q)
	}

	for _, f := range q.Open {
		err := c.askAbout(q, f, false)
		if err != nil && !errors.Is(err, cli.Declined()) { // here, the end of the input just means no
			return err
		}
	}
	return nil
}

// previewTrust shows, for --print, how the configuration would change if the user agreed to trust
// the review apps. No flag turns that feature on, so the normal preview never includes it
// (WATCH-1.4).
func (c *initCall) previewTrust(q setup.Questions) {
	if c.request.Watch != settings.On || !slices.Contains(q.Open, setup.TrustedApps) {
		return
	}
	if change := setup.PlanTrust(c.env); change != nil {
		c.say("init would ask whether to trust review apps, with this change:\n" + change.Diff())
	}
}

// recommend shows the recommended setup, and asks whether to accept it, choose each feature, or
// cancel. It adds the accepted features to the request.
func (c *initCall) recommend(q setup.Questions) error {
	if len(q.Open) == 0 {
		return nil
	}

	c.say(recommendation(q))
	for {
		answer, err := c.env.Ask("Turn on all of it (y), choose (c), or cancel (n)? ")
		switch {
		case err != nil:
			return err
		case slices.Contains([]string{"n", "no", "cancel", "q"}, answer):
			return cli.Declined()
		case answer == "c", answer == "choose":
			for _, f := range q.Open {
				if err := c.askAbout(q, f, q.ByDefault(f)); err != nil {
					return err
				}
			}
			return nil
		case slices.Contains([]string{"", "y", "yes", "a", "all"}, answer):
			for _, f := range q.Open {
				if answer != "" || q.ByDefault(f) {
					c.request.TurnOn(q, f)
				}
			}
			return nil
		}
	}
}

// recommendation returns the text that lists the recommended features. Together with the question
// that follows it, the text fits a terminal of 80 columns and 24 lines.
func recommendation(q setup.Questions) string {
	var titles []string
	for _, h := range q.Hosts {
		titles = append(titles, h.Title)
	}
	var screen strings.Builder
	screen.WriteString(wrap("Found "+strings.Join(titles, ", ")+".", ""))
	switch {
	case q.LacksLogin:
		screen.WriteString("Found no GitHub login, so agents cannot hear of builds and reviews yet.\n")
	case len(q.Servers) > 0:
		names := q.Servers.Names()
		if q.HasGitHubLogin {
			names = slices.Insert(names, 0, "GitHub")
		}
		screen.WriteString(wrap("Found a login for "+strings.Join(names, ", ")+".", ""))
	case q.HasGitHubLogin:
		screen.WriteString("Found a GitHub login.\n")
	}
	screen.WriteString("init installs hooks that deliver mail, and recommends:\n\n")

	anyExplicit := false
	for _, f := range q.Open {
		marker, o := " ", offerOf(f)
		if !q.ByDefault(f) {
			marker, anyExplicit = "*", true
		}
		fmt.Fprintf(&screen, "%s %-15s%s\n%17s%s\n", marker, o.title, o.benefit, "", o.price)
		if f == setup.Watching && q.KeepsAwake {
			fmt.Fprintf(&screen, "%17s%s\n", "", "It keeps this machine awake while agents work or wait for CI.")
		}
	}
	screen.WriteString("\n")
	if anyExplicit {
		screen.WriteString("Enter alone turns on only what has no *. For the details, answer c.\n")
	}
	return screen.String()
}

// askAbout asks whether to turn one feature on. It returns an error if it gets no answer.
func (c *initCall) askAbout(q setup.Questions, f setup.Feature, byDefault bool) error {
	o := offerOf(f)
	text := wrap(o.benefit+" "+o.price, "")
	switch f {
	case setup.Servers:
		if wasDeclined := slices.Contains(q.Open, setup.Watching) && c.request.Watch != settings.On; wasDeclined {
			return nil
		}
		text += wrap("These go into watch.hosts: "+strings.Join(q.Servers.Names(), ", "), "")
	case setup.TrustedApps:
		if c.request.Watch != settings.On {
			return nil
		}
		text += wrap("These go into watch.trust: "+strings.Join(setup.ReviewApps(), ", "), "")
	case setup.Instructions, setup.NewInstructions:
		text = c.deps.InstructionsText(c.env.GlobalFlags()) + "\nThis text goes into your own instructions for agents, where you can edit it.\n"
	default:
	}
	c.say("\n" + text)

	choices := " [y/N] "
	if byDefault {
		choices = " [Y/n] "
	}
	answer, err := c.env.Ask(o.title + ": turn on?" + choices)
	if err != nil {
		return err
	}
	if answer == "y" || answer == "yes" || answer == "" && byDefault {
		c.request.TurnOn(q, f)
	}
	return nil
}

// say writes the explanation of a question to standard error, where the question is printed too.
func (c *initCall) say(text string) {
	_, _ = io.WriteString(c.env.Stderr, c.env.EscapeForTerminal(c.env.Stderr, text))
}

// wrap breaks a line at spaces so that it fits 80 columns, and ends it with a newline. Further lines begin with
// indent. A word that is too long stays whole.
func wrap(line, indent string) string {
	const width = 79
	var wrapped strings.Builder
	column := 0
	for i, word := range strings.Split(line, " ") {
		length := utf8.RuneCountInString(word)
		switch {
		case i == 0:
		case column+1+length > width:
			wrapped.WriteString("\n" + indent)
			column = len(indent)
		default:
			wrapped.WriteByte(' ')
			column++
		}

		wrapped.WriteString(word)
		column += length
	}
	return wrapped.String() + "\n"
}
