package cli

import (
	"slices"
	"strings"
)

// subject is a kind of thing that other tools name in their commands, as in "queue create" or "get queues", with
// the advice for each verb (SURE-4.3).
type subject struct {
	nouns string
	verbs []meaning
}

// The verbs that other tools have for several kinds of thing.
const (
	listVerbs   = "list ls all"
	showVerbs   = "get show view info describe inspect stats status"
	createVerbs = "create add new put send"
	deleteVerbs = "delete del rm remove drop cancel purge clear"
	renameVerbs = "rename mv move"
	pauseVerbs  = "pause resume unpause stop start"
	retryVerbs  = "retry requeue redrive replay"
)

func subjects() []subject {
	return []subject{
		{"queue queues topic topics stream streams", []meaning{
			{listVerbs + " " + showVerbs + " len length size count", "tundish list names the queues with their sizes, and tundish list QUEUE shows the items of one"},
			{createVerbs, "a queue needs no setup, and begins with its first item: tundish publish QUEUE JSON"},
			{deleteVerbs, "tundish purge QUEUE deletes the items of a queue, and the queue with them"},
			{renameVerbs, "a queue cannot be renamed; publish under the new name, and move each subscription with tundish subscribe NAME --as WHO --queue QUEUE"},
			{pauseVerbs, "a queue cannot be paused, but tundish pause --subscription NAME holds back its jobs, until you add --lift"},
		}},
		{"sub subs subscription subscriptions consumer consumers group groups", []meaning{
			{listVerbs + " " + showVerbs, "tundish subscriptions lists the subscriptions, and tundish subscriptions NAME explains one"},
			{createVerbs + " edit update", "tundish subscribe NAME --as WHO --queue QUEUE creates a subscription, or replaces its rules"},
			{deleteVerbs, "tundish delete NAME deletes a subscription, and tundish unsubscribe NAME --as WHO removes one subscriber"},
			{renameVerbs, "subscribe under the new name, run tundish seek NEW --as WHO --to subscription:OLD, and then tundish delete OLD"},
			{pauseVerbs, "tundish pause --subscription NAME holds back the jobs of a subscription, until you add --lift"},
		}},
		{"item items job jobs message messages msg", []meaning{
			{listVerbs, "tundish list QUEUE shows the items of a queue, and tundish list --dead those that have failed"},
			{showVerbs, "tundish show ID explains an item, and tundish list QUEUE shows all those of a queue"},
			{createVerbs, "tundish publish QUEUE JSON stores an item"},
			{deleteVerbs, "tundish cancel ID removes an unfinished job, tundish unschedule NUMBER cancels a scheduled item, and tundish purge QUEUE deletes items"},
			{retryVerbs, "tundish unpark ID --subscription NAME retries a dead letter"},
		}},
		{"prompt prompts", []meaning{
			{createVerbs, "tundish outbox accept WORKSPACE SESSION TEXT stores a prompt"},
			{deleteVerbs, "tundish outbox dismiss ID deletes a prompt"},
			{retryVerbs, "tundish outbox retry ID sends a prompt again"},
			{listVerbs + " " + showVerbs, "tundish outbox list shows the undelivered prompts, and tundish outbox show ID any one"},
		}},
		{"dlq dead parked failed failures deadletters dead-letters", []meaning{
			{retryVerbs, "tundish unpark --all --subscription NAME retries the dead letters"},
			{deleteVerbs, "tundish cancel ID removes a dead letter"},
			{listVerbs + " " + showVerbs, "tundish list --dead shows the items that have failed on every attempt"},
		}},
	}
}

// adviceForPhrase returns the advice for an unknown command that forms a phrase with the word after it, in
// either order, or "".
func adviceForPhrase(args []string, name string) string {
	i := slices.Index(args, name)
	if i < 0 || i+1 == len(args) {
		return ""
	}
	for _, phrase := range [][2]string{{name, args[i+1]}, {args[i+1], name}} {
		for _, s := range subjects() {
			if advice := adviceFor(phrase[1], s.verbs); advice != "" && slices.Contains(strings.Fields(s.nouns), phrase[0]) {
				return advice
			}
		}
	}
	return ""
}
