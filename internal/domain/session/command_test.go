package session

import (
	"fmt"
	"strings"
	"testing"
)

func describe(pushes []PushCommand) string {
	var all []string
	for _, p := range pushes {
		words := []string{"in:" + p.Folder, "to:" + p.Remote}
		for _, b := range p.Branches {
			words = append(words, b.Branch+map[bool]string{true: "?"}[b.OrTag])
		}
		words = append(words, map[bool]string{true: "HEAD"}[p.Head], map[bool]string{true: "ANY"}[p.Any])
		all = append(all, strings.Join(strings.Fields(strings.NewReplacer("in: ", "", "to: ", "").Replace(strings.Join(words, " "))), " "))
	}
	return fmt.Sprintf("%q", all)
}

// Rules: SES-9.8
func TestPushCommandsFindsEachPushAndNothingElse(t *testing.T) {
	for line, want := range map[string]string{
		"git push":                                            `["HEAD"]`,
		"git push -u origin HEAD":                             `["to:origin HEAD"]`,
		"git push -q origin pay 2>&1 | tail -1":               `["to:origin pay?"]`,
		"git push origin +HEAD:refs/heads/a b:c >log":         `["to:origin a c"]`,
		"git push -o ci.skip --force-with-lease fork 'fix/a'": `["to:fork fix/a?"]`,
		"git push origin :old v1:refs/tags/v1":                `["to:origin"]`,
		"git push --tags":                                     `[""]`,
		"git push --all":                                      `["HEAD ANY"]`,
		"for b in a b; do git push origin $b; done":           `["to:origin ANY"]`,
		`git push origin "$(git branch --show-current)"`:      `["to:origin HEAD"]`,
		"jj git push -b pay":                                  `["ANY"]`,
		"jj -R ../app git push":                               `["in:../app ANY"]`,

		"git -C '/my src/app' -c a=b push":                  `["in:/my src/app HEAD"]`,
		"cd src && cd app && git -C ../blog push":           `["in:src/blog HEAD"]`,
		"(cd ~/app && git push); git push":                  `["in:~/app HEAD" "HEAD"]`,
		"GIT_TRACE=1 timeout 60 /usr/bin/git push":          `["HEAD"]`,
		`bash -lc "cd app; git push"`:                       `["in:app HEAD"]`,
		"if make test; then git \\\n push; fi # don't push": `["HEAD"]`,
		"out=$(git push origin pay)":                        `["to:origin pay?"]`,

		"git commit -m \"$(cat <<'EOF'\nSay \"it's\ngit push origin no\nEOF\n)\" && git push": `["HEAD"]`,

		"git stash push":                   `[]`,
		"git commit -m 'then; git push'":   `[]`,
		"echo git push":                    `[]`,
		"grep -r push . # git push":        `[]`,
		"cat >x <<-EOF\n\tgit push\n\tEOF": `[]`,
		"git push --dry-run":               `[]`,
		"git push origin --delete pay":     `[]`,
		"docker push me/app":               `[]`,
	} {
		if got := describe(PushCommands(line)); got != want {
			t.Errorf("%s: %s, want %s", line, got, want)
		}
	}
}

// No text makes the search fail or loop, and a push on a first line is always found.
func FuzzPushCommands(f *testing.F) {
	for _, seed := range []string{"", "a >", "2>&", "'", "\\", ")))", "<<", "cd", "git -C", "sh -c", "1<<2"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, rest string) {
		if pushes := PushCommands("git push\n" + rest); len(pushes) == 0 || !pushes[0].Head {
			t.Errorf("with %q it finds %+v", rest, pushes)
		}
	})
}
