package cli

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// operand is a word of a refused command line whose form shows what the user wants (SURE-4.5).
type operand struct {
	placeholder string // what stands for it in a usage line, or in advice
	advice      string // what can be done with it
	limit       string // what cannot be done with it; may be empty
}

// fits reports whether a usage line or some advice has a place for the operand. All advice fits the zero value.
func (o operand) fits(text string) bool { return strings.Contains(text, o.placeholder) }

// withAdvice adds the operand's advice to some that is about the command's name, but has no place for the operand.
// Either may be what the user has meant. Without such advice, it also says what cannot be done.
func (o operand) withAdvice(aboutName string) string {
	switch {
	case aboutName == "" && o.limit != "":
		return o.advice + "; " + o.limit
	case aboutName == "" || o.advice == "":
		return aboutName + o.advice
	case strings.HasSuffix(aboutName, "?"):
		return aboutName + " Or, " + o.advice
	}
	return aboutName + "; or, " + o.advice
}

// tellingOperand finds a program, JSON or an id among the words that follow a command. It returns the zero value
// if there is none.
func (env *Env) tellingOperand(words []string) operand {
	dashes := slices.Index(words, "--")
	switch {
	case dashes >= 0 && dashes < len(words)-1, slices.ContainsFunc(words, isPathOfProgram):
		return operand{placeholder: "PROGRAM", advice: "to start a program for each job, run tundish work NAME --queue QUEUE -- PROGRAM"}
	case slices.ContainsFunc(words, isJSONDocument):
		return operand{
			placeholder: "JSON", advice: "to store JSON as a new item, run tundish publish QUEUE JSON",
			limit: "a stored item cannot be changed",
		}
	case len(words) == 0:
		return operand{}
	case isItemID(words[0]):
		return operand{
			placeholder: "ID", advice: "to see item " + words[0] + ", run " + env.CommandLine("show", words[0]),
			limit: "nothing else can be done with it but ack, nack, extend, unpark, cancel, reply and unsend",
		}
	case strings.HasPrefix(words[0], promptPrefix):
		return operand{
			placeholder: "outbox", advice: "to see that prompt, run " + env.CommandLine("outbox", "show", domain.Shorten(words[0])),
			limit: "nothing else can be done with it but outbox retry and outbox dismiss",
		}
	}
	return operand{}
}

// hasOperandLike reports whether the command line has a word of an operand's kind that does not follow a flag.
func (env *Env) hasOperandLike(given operand) bool {
	for i, word := range env.Args {
		followsFlag := i > 0 && strings.HasPrefix(env.Args[i-1], "-")
		if !followsFlag && !strings.HasPrefix(word, "-") && env.tellingOperand([]string{word}).placeholder == given.placeholder {
			return true
		}
	}
	return false
}

func isPathOfProgram(word string) bool {
	return regexp.MustCompile(`^\./[^.]+$|\.(sh|py)$`).MatchString(word)
}

func isJSONDocument(word string) bool {
	return (strings.HasPrefix(word, "{") || strings.HasPrefix(word, "[")) && json.Valid([]byte(word))
}

func isItemID(word string) bool { return regexp.MustCompile(`^[1-9][0-9]{0,17}$`).MatchString(word) }

// wordsAfter returns the arguments after the first one that equals word.
func wordsAfter(args []string, word string) []string {
	if i := slices.Index(args, word); i >= 0 {
		return args[i+1:]
	}
	return nil
}

// valueAfterFlag returns what would have been the value of a long flag, or "".
func valueAfterFlag(args []string, name string) string {
	for i, word := range args {
		if value, isJoined := strings.CutPrefix(word, "--"+name+"="); isJoined {
			return value
		}
		if word == "--"+name && i+1 < len(args) {
			return args[i+1]
		}
	}
	return ""
}
