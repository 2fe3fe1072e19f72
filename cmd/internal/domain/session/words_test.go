package session

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// Rules: SES-9.8
func TestPushOperandsAreTheWordsAfterEachPush(t *testing.T) {
	for line, want := range map[string]string{
		"git push": "[[]]",
		"rtk git -C ../x push -u origin HEAD:pay | tail":      "[[origin HEAD:pay]]",
		`out="$(git push origin a)"; sh -c 'git push fork b'`: "[[origin a] [fork b]]",
		"git stash push -m x && git push --dry-run":           "[]",
		"git push origin --delete old":                        "[]",
		"git add . && docker push host:5000/me/app":           "[]",
		"/bin/git.exe push origin a; jj git push":             "[[origin a] []]",
		"./pushd.sh && grep pushes":                           "[]",
	} {
		if got := fmt.Sprint(PushOperands(line)); got != want {
			t.Errorf("%s has %s, want %s", line, got, want)
		}
	}
}

func TestWordsIncludeFoldersHoweverTheyAreQuoted(t *testing.T) {
	for _, line := range []string{`cd "my app"&&git push`, `git -C 'my app' push`, `(cd my\ app; git push)`, `sh -c 'cd "my app"; git push'`} {
		if words := Words(line); !slices.Contains(words, "my app") || !slices.Contains(words, "push") {
			t.Errorf("%s has the words %q", line, words)
		}
	}
}

func TestALongCommandHasABoundedNumberOfWords(t *testing.T) {
	var line strings.Builder
	for n := range 100_000 {
		fmt.Fprint(&line, "word", n, " ")
	}
	if n := len(Words(line.String())); n != maxWords {
		t.Errorf("it has %d words", n)
	}
}
