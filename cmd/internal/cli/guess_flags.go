package cli

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

const limitsAdvice = `limits are set in the configuration, by default ~/.config/tundish/config.yml, with the lines "format: 1" and ` +
	`"queues: {QUEUE: {max_age: 7d, max_items: 100000}}"; max_age also removes unread items, so leave it out if none may be lost`

// surplusOperandAdvice returns the remedy for an operand too many, which is usually meant as the value of a flag.
func surplusOperandAdvice(cmd *cobra.Command) string {
	usage := "usage: " + cmd.UseLine()
	switch split := flagsThatMayBeSplit(cmd); {
	case len(split) > 0:
		return "if it belongs to " + strings.Join(split, " or ") + ", put that whole value in single quotes; " + usage
	case cmd.CommandPath() == "tundish retention":
		return limitsAdvice
	case len(flagNames(cmd)) == 0:
		return usage
	}
	return usage + "; " + flagList(cmd)
}

// flagsThatMayBeSplit returns the given flags that take a text or an expression, but have got only one word. The shell
// may have split their values (SURE-4.7).
func flagsThatMayBeSplit(cmd *cobra.Command) (names []string) {
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		placeholder, _ := pflag.UnquoteUsage(flag)
		takesWords := slices.Contains([]string{"EXPRESSION", "TEXT", "REASON", "COMMAND", "JSON"}, placeholder)
		if takesWords && !strings.Contains(flag.Value.String(), " ") {
			names = append(names, "--"+flag.Name)
		}
	})
	return names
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
		"send": {{"all", "the recipient @all stands for every agent: tundish send @all TEXT"}},
		"work": {
			{"concurrency workers parallel jobs j P", "a runner does one job at a time; for parallel work, start several with the same command"},
			{"retries max-retries attempts max-attempts", "attempts are a rule of the subscription; to set them, run tundish subscribe NAME --as worker --max-attempts N"},
		},
		"outbox run": {
			{"verify verifier", "a verifier is set in the configuration, with verify: in a route under outbox.routes; tundish docs outbox explains it"},
			{"ledger order idempotent", "that is a key of a route in the configuration, under outbox.routes; tundish docs outbox explains it"},
		},
		"retention":     {{"max-age max-items ttl set", limitsAdvice}},
		"subscriptions": {{"queue all", "without a NAME it lists all subscriptions, each with its queue"}},
		"list": {
			{"queue", "name the queue first: tundish list QUEUE"}, {"subscriptions", "tundish subscriptions lists them"},
			{"failed dlq errors", "did you mean --dead?"}, {"all a", "--limit -1 lists all items"},
			{"filter", "--jq 'select(…)' filters the listed items, and tundish subscribe --dry-run tries a filter"},
			{"state status", "--dead lists the dead letters, and --unacked the items that are not done"},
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
	if unknown, ok := errors.AsType[*pflag.NotExistError](err); ok {
		return env.unknownFlag(cmd, unknown.GetSpecifiedName(), unknown.GetSpecifiedShortnames())
	}

	remedy := cmd.CommandPath() + " --help lists the flags"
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

// unknownFlag returns the error for a flag that a command lacks. shorts has the letters after a single dash. If there
// is no advice, a screen gets the command's examples, which show its operands too (SURE-4.4).
func (env *Env) unknownFlag(cmd *cobra.Command, name, shorts string) error {
	flag := "--" + name
	if shorts != "" {
		flag = "-" + name
	}
	refuse := func(remedy string) error { return Usage(remedy, "there is no flag %s", flag) }

	if len(shorts) > 1 && cmd.Flag(shorts) == nil {
		return refuse(cmd.CommandPath() + " --help lists the flags; a name that begins with a dash goes last, after --")
	}
	if advice := adviceFor(name, flagMeanings(cmd)); advice != "" && len(shorts) <= 1 {
		return refuse(advice)
	}
	if advice := env.adviceForLongFlag(cmd, name); advice != "" && shorts == "" {
		return refuse(advice)
	}

	if cmd.Example == "" {
		return refuse(flagList(cmd))
	}
	return helpfulError{refuse(flagList(cmd)), "\nExamples:\n" + cmd.Example + "\n"}
}

// adviceForLongFlag suggests a similar flag, or says that the flag's value is one of the command's operands.
func (env *Env) adviceForLongFlag(cmd *cobra.Command, name string) string {
	value := valueAfterFlag(env.Args, name)
	given, near := env.tellingOperand([]string{value}), nearFlags(cmd, name)

	// A number may be anything, so it is an id only if the flag says so.
	noun := strings.TrimSuffix(name, "s")
	namesItem := strings.HasSuffix(noun, "id") || slices.Contains([]string{"item", "job", "mail", "message"}, noun)
	isOtherNumber := isItemID(value) && !namesItem
	isOperand := given.placeholder != "" && given.fits(cmd.Use) && !isOtherNumber && !env.hasOperandLike(given)

	mayBeValueOfNearFlag := len(near) > 0 && !isJSONDocument(value)
	if isOperand && !mayBeValueOfNearFlag {
		return "give the " + given.placeholder + " without a flag: " + cmd.UseLine()
	}
	return didYouMean(near)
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
