package cli

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

const limitsAdvice = `limits are set in the configuration, by default ~/.config/tundish/config.yml, with the lines "format: 1" and ` +
	`"queues: {QUEUE: {max_age: 7d, max_items: 100000}}"; max_age also removes unread items, so leave it out if none may be lost`

// surplusOperandAdvice returns the remedy for an operand too many, which is usually meant as the value of a flag.
func surplusOperandAdvice(cmd *cobra.Command) string {
	usage := "usage: " + cmd.UseLine()
	switch {
	case cmd.CommandPath() == "tundish retention":
		return limitsAdvice
	case len(flagNames(cmd)) == 0:
		return usage
	}
	return usage + "; " + flagList(cmd)
}

// flagMeanings returns the advice for flags that a command lacks. One that is for this command comes first.
func flagMeanings(cmd *cobra.Command) []meaning {
	const pullsNoLimit = "a pull's limit is a rule: tundish subscribe takes --limit, and here --max-bytes limits the output"
	meanings := map[string][]meaning{
		"publish": {
			{"queue", "the queue comes first: tundish publish QUEUE JSON"}, {"file f", "give a file as standard input: tundish publish QUEUE <FILE"},
			{"priority", "items have no priorities; give urgent ones a queue and workers of their own"},
			{"R raw-input text", "--raw takes plain text; add --lines to publish each line as an item"},
		},
		"pull": {
			{"limit n count", pullsNoLimit}, {"dry-run", "did you mean --peek?"}, {"queue subscription", "name the subscription first: tundish pull NAME --as WHO"},
			{"wait block follow watch f w", "tundish wait NAME --as WHO waits for an item, and tundish follow NAME --as WHO prints each as it arrives"},
		},
		"work":          {{"concurrency workers parallel jobs j P", "a runner does one job at a time; for parallel work, start several with the same command"}},
		"retention":     {{"max-age max-items ttl set", limitsAdvice}},
		"subscriptions": {{"queue all", "without a NAME it lists all subscriptions, each with its queue"}},
		"list": {
			{"queue", "name the queue first: tundish list QUEUE"}, {"subscriptions", "tundish subscriptions lists them"},
			{"dead failed dlq errors", "did you mean --parked?"}, {"all a", "--limit -1 lists all items"},
			{"filter", "--jq 'select(…)' filters the listed items, and tundish subscribe --dry-run tries a filter"},
			{"state status", "--parked lists the dead letters, and --unacked the items that are not done"},
		},
	}[strings.TrimPrefix(cmd.CommandPath(), "tundish ")]
	for flag, words := range map[string]string{
		"json": "o output format", "limit": "n count", "yes": "y force", "as": "worker consumer subscriber", "expires": "ttl", "max-attempts": "retries max-retries attempts",
	} {
		if cmd.Flags().Lookup(flag) != nil {
			meanings = append(meanings, meaning{words, "did you mean --" + flag + "?"})
		}
	}
	return meanings
}

// flagError returns the usage error for an invalid flag. If the command itself does not exist, it reports
// that instead.
func (env *Env) flagError(cmd *cobra.Command, err error) error {
	if words := cmd.Flags().Args(); cmd.HasSubCommands() && len(words) > 0 {
		return env.unknownCommand(cmd, words[0])
	}
	if at := commandIndex(env.Args, cmd); !cmd.HasParent() && at >= 0 && env.parentOfSubcommand(env.Args[at]) != "" {
		return env.unknownCommand(cmd, env.Args[at])
	}
	remedy := cmd.CommandPath() + " --help lists the flags"
	if unknown, ok := errors.AsType[*pflag.NotExistError](err); ok {
		name, short := unknown.GetSpecifiedName(), unknown.GetSpecifiedShortnames()
		advice, near := adviceFor(name, flagMeanings(cmd)), nearFlags(cmd, name)
		switch {
		case len(short) > 1 && cmd.Flag(short) == nil:
			remedy += "; a name that begins with a dash goes last, after --"
		case advice != "" && len(short) <= 1:
			remedy = advice
		case len(near) > 0 && short == "":
			remedy = "did you mean " + strings.Join(near, " or ") + "?"
		default:
			remedy = flagList(cmd)
		}
		if short != "" {
			return Usage(remedy, "there is no flag -%s", name)
		}
		return Usage(remedy, "there is no flag --%s", name)
	}
	if repeated, ok := errors.AsType[*pflag.InvalidValueError](err); ok && errors.Is(err, errGivenTwice) {
		remedy = "give it only once"
		if repeated.GetFlag().Name == "queue" && (cmd.Name() == "subscribe" || cmd.Name() == "work") {
			remedy = "a subscription reads one queue, so repeat the command for each queue, with another NAME"
		}
	}
	text, needs := strings.CutPrefix(err.Error(), "flag needs an argument: ")
	if needs {
		text += " needs a value"
	}
	return Usage(remedy, "%s", text)
}

func flagNames(cmd *cobra.Command) (names []string) {
	cmd.LocalNonPersistentFlags().VisitAll(func(flag *pflag.Flag) {
		if !flag.Hidden && flag.Name != "help" {
			names = append(names, "--"+flag.Name)
		}
	})
	return names
}

// flagList returns a remedy that names the command's own flags (SURE-4.4).
func flagList(cmd *cobra.Command) string {
	names := flagNames(cmd)
	if len(names) == 0 {
		return cmd.CommandPath() + " --help lists the flags"
	}
	return "the flags are " + strings.Join(names, ", ") + "; " + cmd.CommandPath() + " --help explains them"
}
