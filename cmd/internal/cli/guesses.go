package cli

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/domain"
)

// meaning has the words that people know from other tools, and what to do here instead (SURE-4). They are
// not aliases, so no script can rely on one. cobra's SuggestFor could name only a command, without its flags.
type meaning struct{ words, advice string }

func adviceFor(word string, meanings []meaning) string {
	for _, m := range meanings {
		if slices.Contains(strings.Fields(m.words), word) {
			return m.advice
		}
	}
	return ""
}

func commandMeanings() []meaning {
	return []meaning{
		{"ask", "to ask and wait for the answer, run tundish send WHO TEXT --wait 10m"},
		{"setup", "tundish init connects your agents"},
		{"uninstall", "tundish init --remove disconnects your agents"},
		{"mail", "tundish pull prints your mail, and tundish send NAME TEXT writes to an agent"},
		{"ps", "tundish agents lists the agents and their sessions"},
		{"resume unpause", "tundish pause --lift ends a pause, and tundish status shows how to resume an agent that has work left"},
		{"completion completions", "tundish gen-completions SHELL prints the completions for bash, zsh or fish"},
		{"queue queues topic topics stream streams ls", "tundish list names the queues, tundish list QUEUE shows the items of one, and tundish purge QUEUE deletes those"},
		{"items jobs job messages events cat head browse pending", "tundish list QUEUE shows the items of a queue, and what has become of them"},
		{"len llen xlen length size count depth stats", "tundish list names the queues with their sizes, and tundish subscriptions gives each backlog"},
		{"search find grep", "tundish list QUEUE --text TEXT finds the items that contain a text"},
		{"rename mv", "a queue cannot be renamed; for a subscription, subscribe under the new name, and run tundish seek NEW --as WHO --to subscription:OLD"},
		{"peek", "tundish list QUEUE shows a queue's items, and tundish pull NAME --as WHO --peek what a subscriber gets next"},
		{"tail", "tundish list QUEUE shows the newest items, and tundish follow NAME --as WHO prints new ones as they arrive"},
		{"sub subs subscription subscribers consumer consumers readers groups rules filters lag backlog",
			"tundish subscriptions lists the subscriptions with their rules, and tundish subscribe creates one"},
		{"workers worker leases running", "tundish subscriptions names the workers, and tundish list QUEUE shows which job each has"},
		{"get why explain describe inspect info view trace item",
			"tundish show ID explains an item, tundish subscriptions NAME a subscription, and tundish outbox show ID a prompt"},
		{"dead dlq parked failed failures errors deadletter deadletters dead-letter dead-letters", "tundish list --dead shows the items that have failed on every attempt"},
		{"retry requeue redrive redeliver", "tundish unpark ID --subscription NAME retries a dead letter, and tundish outbox retry ID a prompt"},
		{"replay rewind reset skip offset cursor", "to move a reader back or forward, run tundish seek NAME --as WHO --to all|new|ID|TIME"},
		{"filter template test try preview dry-run", "to try a filter or a template on the newest items, run tundish subscribe --queue QUEUE --filter EXPRESSION --dry-run"},
		{"config configuration settings", "tundish check checks ~/.config/tundish/config.yml, tundish retention QUEUE shows its limits, and tundish docs configuration explains it"},
		{"limits limit ttl", "tundish retention QUEUE shows how long a queue keeps its items"},
		{"rm remove del drop clear flush truncate empty", "tundish purge QUEUE deletes the items of a queue, tundish cancel ID one job, and tundish delete NAME a subscription"},
		{"pub push lpush rpush xadd put enqueue add post produce emit", "tundish publish QUEUE JSON stores an item"},
		{"create new", "tundish publish QUEUE JSON creates a queue with its first item, and tundish subscribe a subscription"},
		{"consume receive read fetch pop dequeue next take", "tundish pull NAME --as WHO prints a subscription's next items"},
		{"runner exec batch xargs", "tundish work NAME --queue QUEUE -- PROGRAM runs a program for each job"},
		{"done complete finish acknowledge", "tundish ack ID --as WHO marks an item as done"},
		{"fail reject release", "tundish nack ID --as WHO gives an item back"},
		{"abort kill revoke", "tundish cancel ID removes a job that is waiting, running or dead"},
		{"schedule scheduled", "tundish publish --delay schedules an item, tundish list --scheduled shows those, and tundish unschedule cancels one"},
		{"prompt prompts", "tundish outbox list shows the undelivered prompts, and tundish outbox show ID any one"},
		{"health diagnose", "tundish doctor checks everything, and tundish check only the database"},
		{"history logs", "tundish log shows what has happened to your agents, tundish list QUEUE shows a queue's items, and tundish follow NAME --as WHO prints new ones"},
	}
}

func outboxMeanings() []meaning {
	return []meaning{
		{"send add publish push put enqueue submit", "tundish outbox accept WORKSPACE SESSION TEXT stores a prompt"},
		{"get result describe inspect info why explain history log logs delivered reply",
			"tundish outbox show ID says what has become of a prompt, and tundish outbox list shows the undelivered ones"},
		{"ls pending failed dead errors", "tundish outbox list shows the undelivered prompts"},
		{"rm remove delete cancel drop", "tundish outbox dismiss ID deletes a prompt"},
		{"start worker deliver flush routes route", "tundish outbox run delivers prompts, by the routes of --deliver or outbox.routes"},
		{"pause resume", "tundish outbox park WORKSPACE holds prompts back, and tundish outbox unpark releases them"},
	}
}

// unknownCommand returns the error for a command that parent lacks. If there is no advice that fits the rest of the
// line, a screen gets the main commands (SURE-4).
func (env *Env) unknownCommand(parent *cobra.Command, name string) error {
	refuse := func(remedy string) error { return Usage(remedy, "there is no command %q", domain.Shorten(name)) }
	if advice := env.adviceForCommand(parent, name); advice != "" {
		return refuse(advice)
	}

	var commands strings.Builder
	if parent.HasParent() {
		writeCommands(&commands, "Commands", parent, "")
	} else {
		commands.WriteString("\nThe main commands:\n" + mainCommands)
	}
	return helpfulError{refuse(parent.CommandPath() + " --help lists the commands"), commands.String()}
}

func (env *Env) adviceForCommand(parent *cobra.Command, name string) string {
	near := NearWords(commandNames(parent), name)
	if parent.HasParent() {
		return cmp.Or(adviceFor(name, outboxMeanings()), didYouMean(near))
	}
	if advice := adviceForPhrase(env.Args, name); advice != "" {
		return advice
	}

	rest := wordsAfter(env.Args, name)
	given := env.tellingOperand(rest)
	known := adviceFor(name, commandMeanings())
	if known != "" && given.fits(known) {
		return known
	}
	if owner := env.parentOfSubcommand(name); owner != "" && (given.placeholder == "" || given.fits(owner)) {
		return "did you mean tundish " + owner + " " + name + "?"
	}

	fitting := slices.DeleteFunc(slices.Clone(near), func(candidate string) bool {
		cmd, _, _ := parent.Find([]string{candidate}) // it is one of parent's commands
		takesAnything := strings.Contains(cmd.Use, "[TEXT]") || strings.Contains(cmd.Use, "[JSON]")
		return !given.fits(cmd.Use) && !takesAnything
	})
	if len(fitting) > 0 && known == "" {
		return didYouMean(fitting)
	}
	return cmp.Or(given.withAdvice(cmp.Or(known, didYouMean(near))), adviceForGuide(name, rest))
}

// adviceForGuide leads to the guide that an unknown command or its first operand names, or returns "".
func adviceForGuide(name string, rest []string) string {
	for _, topic := range slices.Concat(rest[:min(len(rest), 1)], []string{name}) {
		if isGuide(topic) {
			return "to read the guide of that name, run tundish docs " + topic
		}
	}
	return ""
}

func didYouMean(words []string) string {
	if len(words) == 0 {
		return ""
	}
	return "did you mean " + strings.Join(words, " or ") + "?"
}

// NearWords returns suggestions for a mistyped word: the elements of words that begin with it, or else those that
// are spelled similarly. A word of up to four letters may have one mistake, and a longer one two (SURE-4.6).
func NearWords(words []string, word string) []string {
	if completions := slices.DeleteFunc(slices.Clone(words), func(w string) bool { return !strings.HasPrefix(w, word) }); len(completions) > 0 {
		return completions
	}

	// cobra measures distances only between commands, and counts two swapped letters as two mistakes.
	all := &cobra.Command{SuggestionsMinimumDistance: 2}
	if len(word) <= shortWordLetters {
		all.SuggestionsMinimumDistance = min(1, len(word)/2)
	}
	for _, w := range words {
		all.AddCommand(&cobra.Command{Use: w, Run: func(*cobra.Command, []string) {}})
	}
	near := all.SuggestionsFor(word)
	if similar := domain.Similar(word, words); len(near) == 0 && similar != "" {
		return []string{similar}
	}
	return near
}

const shortWordLetters = 4
