//go:build unix

package main_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Each row makes a mistake, and pastes the advice for it into a shell. T is tundish with the --db of the test, so advice
// that lacks that flag reaches another inbox.
// Rules: SURE-7.1, SURE-7.2, SURE-4.4, SUB-2.3, SUB-5.6
func TestAdviceWorksWhenItIsPasted(t *testing.T) {
	t.Parallel()
	const (
		item   = `T publish ci '{"ok":false,"name":"web"}'; `
		reader = item + "T subscribe s --as a --queue ci; "
		leased = item + "T subscribe s --as a --queue ci --share one --consume on-ack --limit 1; T pull s --as a; "
		last   = `(tundish --db .*)$`
		pulls  = "; T pull s --as a"
	)
	for name, row := range map[string]struct {
		setup, mistake string
		advice         string // a pattern for standard error
		follow         string // $1 and $2 are the groups of that pattern
		want           string // in the output of follow
	}{
		"a queue is pulled":        {item, "T pull ci --as b", last, "$1; T pull ci --as b", "ci#1"},
		"a read queue is joined":   {reader, "T subscribe ci --as b", last, "$1; T pull ci --as b", "ci#1"},
		"a queue gets a rule":      {item, `T subscribe ci --as b --template '"it is \(.payload.name)"'`, last, "$1; T pull ci --as b", "it is web"},
		"not bound":                {reader, "T pull s --as bob", last, "$1; T pull s --as bob", "ci#1"},
		"another name acks":        {leased, "T ack 1 --as bob", `use (--as \w+)`, "T ack 1 $1", "acked 1"},
		"a subscription is listed": {reader, "T list s", last, "$1", "ci"},
		"a queue is shown":         {item, "T show ci", last, "$1", "web"},
		"a dropped job":            {leased, "T subscribe s --as a --queue ci --select latest-per-key", `run (.*); then run (.*)`, "$1; $2" + pulls, "ci#1"},
		"sharing ends":             {leased, "T subscribe s --share all", `run (.*); then run (.*)`, "$1; $2" + pulls, "ci#1"},
		"a corrected filter":       {reader + "T subscribe s --filter .ok" + pulls, "T subscribe s --filter .payload.name", last, "$1" + pulls, "ci#1"},
		"a failing filter":         {reader + "T subscribe s --filter '.payload + 1'" + pulls, "T subscribe s --filter true", last, "$1" + pulls, "ci#1"},
		"a forgotten rule":         {reader + "T subscribe s --filter '.id > 5'", "T subscribe s --as a --queue ci", `add: (.*)`, "T subscribe s $1", ".id > 5"},
		"latest without a limit":   {reader, "T subscribe s --select latest", `add (.*)`, "T subscribe s --select latest $1" + pulls, "ci#1"},
		"order without leases":     {reader, "T subscribe s --order-by-key", `use (.*)`, "T subscribe s --order-by-key $1", "order_by_key"},
		"a pause without leases":   {reader, "T pause --subscription s", `one with (.*)`, "T subscribe s $1; T pause --subscription s", "aused"},
		"another template syntax":  {reader, "T subscribe s --template '{{.name}}'", `template as (.*)`, "T subscribe s --template $1" + pulls, "web failed"},
		"a template of bare text":  {reader, "T subscribe s --template 'It failed'", `such as (.*)`, "T subscribe s --template $1" + pulls, "Build failed"},
		"a field without its path": {reader, "T subscribe s --filter 'ok == false'", `such as (\S+)`, "T subscribe s --filter '$1 == false'" + pulls, "ci#1"},
		"a pause of a name":        {leased, "T pause s", last, "$1", "aused"},
		"a reason as an operand":   {leased, "T nack 1 'it broke' --as a", `text follows (--\w+)`, "T nack 1 $1 'it broke' --as a", "nacked 1"},
		"a queue is unparked":      {leased + "T subscribe s --max-attempts 1; T nack 1 --as a", "T unpark ci --all", `use (.*)`, "T unpark $1 --all", "unparked 1"},
		"a mixed duration":         {leased, "T extend 1 1h30m --as a", `\b(90m)`, "T extend 1 $1 --as a", "extended 1"},
		"plain text":               {"", "T publish ci 'fix it'", `(--raw)`, "T publish ci $1 'fix it'; T list ci", "fix it"},
		"another tool's flag":      {"", "T publish ci 1 --ttl 1h", `mean (\S+)\?`, "T publish ci 1 $1 1h; T show 1", "expires"},
		"an unknown flag":          {leased, "T ack --all --as a", `flags are .*(--through)`, "T ack $1 1 --as a", "acked 1"},
		"a pull that waits":        {reader, "T pull s --as a --wait", `tundish (\w+) NAME --as WHO waits`, "T $1 s --as a" + pulls, "ci#1"},
		"a value without its flag": {item, "T list ci 1", `flags are .*(--limit)`, "T list ci $1 1", "web"},
		"hidden errors":            {reader + "T subscribe s --filter '.payload + 1'", "T pull s --as a --jq .payload", last, "$1", "cannot add"},
		"a limit as an operand": {
			"", "T retention QUEUE 7d", `lines (".*") and (".*")`,
			"(echo $1; echo $2) >n.yml; T --config n.yml publish QUEUE 1; T --config n.yml retention QUEUE --all", "604800",
		},
		"limits as flags": {
			"", "T retention QUEUE --max-age 7d", `lines (".*") and (".*")`,
			"(echo $1; echo $2) >n.yml; T --config n.yml publish QUEUE 1; T --config n.yml retention QUEUE --all", "604800",
		},
		"a first configuration": {
			item + "echo 'queues: {ci: {age: 7d}}' >n.yml", "T --config n.yml check", `(max_age).*first line (.*)`,
			"(echo $2; echo 'queues: {ci: {$1: 7d}}') >n.yml; T --config n.yml check", "ok",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			sh := adviceShell(t)
			if _, stderr, err := sh(row.setup); err != nil {
				t.Fatal(err, stderr)
			}
			_, said, _ := sh(row.mistake)
			advice := regexp.MustCompile("(?m)" + row.advice)
			found := advice.FindStringSubmatchIndex(said)
			if found == nil {
				t.Fatalf("no advice in %q", said)
			}
			line := string(advice.ExpandString(nil, row.follow, said, found))
			if stdout, stderr, err := sh(line); err != nil || !strings.Contains(stdout, row.want) {
				t.Errorf("%s\n%s: %v, want %q in\n%s%s", said, line, err, row.want, stdout, stderr)
			}
		})
	}
}

// adviceShell returns a function that runs a line in a new folder. A bare tundish uses a decoy there instead of the
// user's inbox.
func adviceShell(t *testing.T) func(line string) (stdout, stderr string, err error) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "c.yml"), []byte("format: 1\ndatabase: decoy.db\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	const functions = `tundish() { command tundish --config c.yml "$@"; }; T() { tundish --db "ann's mail.db" "$@"; }; `
	return func(line string) (string, string, error) {
		var stderr strings.Builder
		cmd := exec.CommandContext(t.Context(), "sh", "-ec", functions+line)
		cmd.Dir, cmd.Stderr = dir, &stderr
		cmd.Env = []string{"HOME=" + dir, "PATH=" + filepath.Dir(builds[0].path) + ":" + os.Getenv("PATH")}
		stdout, err := cmd.Output()
		return string(stdout), stderr.String(), err
	}
}
