package cli

import (
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/shell"
)

// Rules: VIEW-5.5
func TestAdviceIsWrappedAroundCommandsAndQuotations(t *testing.T) {
	for text, want := range map[string]string{
		"short  text":                                                      "short  text\n",
		"ann's queue is longer than bob's queue":                           "ann's queue is longer\n than bob's queue\n",
		`the filter has the text "a  b; c" in it`:                          "the filter has the text\n \"a  b; c\" in it\n",
		"to fix it, run chmod 600 some/long/path/name; done":               "to fix it, run\n chmod 600 some/long/path/name;\n done\n",
		`see: tundish --db 'a'\''s; b' list some-queue`:                    "see:\n tundish --db 'a'\\''s; b' list some-queue\n",
		"so please add: --share one --consume on-ack":                      "so please\n add: --share one --consume on-ack\n",
		"it is gone; tundish list shows all":                               "it is gone;\n tundish list shows all\n",
		"as in tundish work a -- claude -p 'Do it:' now":                   "as in\n tundish work a -- claude -p 'Do it:' now\n",
		"see '/my tools/tundish' docs queues, or ask":                      "see\n '/my tools/tundish' docs queues,\n or ask\n",
		"log in, or run: gh auth login -h example.com":                     "log in, or run:\n gh auth login -h example.com\n",
		"run " + shell.Join("say", "one,", "two", "and", "three", "words"): "run\n say 'one,' two and three words\n",
	} {
		if got := (Size{Columns: 24}).WrapAdvice("", " ", text); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if got := (Size{}).WrapAdvice("", " ", text); got != text+"\n" {
			t.Errorf("without a terminal: %q", got)
		}
	}
}
