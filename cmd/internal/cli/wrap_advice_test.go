package cli

import "testing"

// Rules: VIEW-5.5
func TestAdviceIsWrappedAroundCommandsAndQuotations(t *testing.T) {
	for text, want := range map[string]string{
		"short  text":                                        "short  text\n",
		"ann's queue is longer than bob's queue":             "ann's queue is longer\n than bob's queue\n",
		`the filter has the text "a  b; c" in it`:            "the filter has the text\n \"a  b; c\" in it\n",
		"to fix it, run chmod 600 some/long/path/name; done": "to fix it, run\n chmod 600 some/long/path/name;\n done\n",
		`see: tundish --db 'a'\''s; b' list some-queue`:      "see:\n tundish --db 'a'\\''s; b' list some-queue\n",
		"add: --share one --consume on-ack":                  "add:\n --share one --consume on-ack\n",
		"it is gone; tundish list shows all":                 "it is gone;\n tundish list shows all\n",
		"or tundish wait NAME --as WHO waits for an item":    "or\n tundish wait NAME --as WHO\n waits for an item\n",
		"so tundish --db some/path outbox list says why":     "so\n tundish --db some/path outbox list says why\n",
		"tundish list QUEUE shows what is kept":              "tundish list QUEUE shows\n what is kept\n",
	} {
		if got := (Size{Columns: 24}).WrapAdvice("", " ", text); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if got := (Size{}).WrapAdvice("", " ", text); got != text+"\n" {
			t.Errorf("without a terminal: %q", got)
		}
	}
}
