package advice

import "testing"

// Rules: HOOK-7.3
func TestOnlyTheRecipesOwnCommandGetsTheProgram(t *testing.T) {
	const (
		start = "backup failed with exit code 3. Log: "
		log   = " | Failed. Log: tundish show 7"
		text  = start + "tundish show 7" + log
	)
	for name, c := range map[string]struct{ template, program, want string }{
		"the recipe":        {recipeSentence, "'/my  bin/tundish' --db /t.db", start + "'/my  bin/tundish' --db /t.db show 7" + log},
		"no program":        {recipeSentence, "", text},
		"a user's template": {".payload.text", "/opt/tundish", text},
	} {
		if got := WithProgram(text, c.template, 7, c.program); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
