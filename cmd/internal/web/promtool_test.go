package web

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain/inbox"
)

// promtool runs Prometheus's own checker in a folder that has the guide's alerts as rules.yml.
type promtool struct {
	*rig
	program, folder string
}

func newPromtool(t *testing.T) promtool {
	t.Helper()
	program := os.Getenv("TUNDISH_TEST_PROMTOOL")
	if program == "" {
		t.Skip("make prometheus runs it")
	}
	p := promtool{rig: newRig(t), program: program, folder: t.TempDir()}

	guide, err := os.ReadFile("../../../docs/guides/monitoring.md")
	p.must(err)
	alerts := regexp.MustCompile("(?m)^- alert:[^`]*").FindString(string(guide))
	rules := "groups:\n- name: tundish\n  rules:\n  " + strings.ReplaceAll(alerts, "\n", "\n  ")
	p.must(os.WriteFile(filepath.Join(p.folder, "rules.yml"), []byte(rules), 0o600))
	return p
}

func (p promtool) run(input string, args ...string) {
	p.Helper()
	cmd := exec.CommandContext(p.Context(), p.program, args...)
	cmd.Dir = p.folder
	cmd.Stdin = strings.NewReader(input)
	if output, err := cmd.CombinedOutput(); err != nil {
		p.Errorf("promtool %s: %v\n%s", strings.Join(args, " "), err, output)
	}
}

// scrape returns the page's metrics, which must pass promtool's linter, with the series that Prometheus adds.
func (p promtool) scrape() string {
	p.Helper()
	_, text, _ := p.ask("GET", "/metrics", "", bearer("token"))
	p.run(text, "check", "metrics")
	return text + `up{job="tundish"} 1`
}

// expectAlerts demands that exactly the alerts with the given labels fire after ten minutes of the same metrics.
func (p promtool) expectAlerts(metrics string, alerts ...string) {
	p.Helper()
	type object = map[string]any
	var series, samples []object
	for _, sample := range regexp.MustCompile(`(?m)^(\w.*) (\d+)$`).FindAllStringSubmatch(metrics, -1) {
		series = append(series, object{"series": sample[1], "values": sample[2] + "+0x10"})
	}
	for _, labels := range alerts {
		samples = append(samples, object{"labels": `ALERTS{alertstate="firing",` + labels + "}", "value": 1})
	}

	test := object{
		"interval": "1m", "input_series": series,
		"promql_expr_test": []object{{"expr": "ALERTS", "eval_time": "10m", "exp_samples": samples}},
	}
	file, err := json.Marshal(object{"rule_files": []string{"rules.yml"}, "tests": []object{test}})
	p.must(err)
	p.must(os.WriteFile(filepath.Join(p.folder, "test.yml"), file, 0o600))
	p.run("", "test", "rules", "test.yml")
}

// Rules: WEB-8.1, WEB-8.6
func TestPromtoolSeesTheGuidesAlertsFireAndClear(t *testing.T) {
	p := newPromtool(t)
	p.run("", "check", "rules", "rules.yml")
	p.expectAlerts(`up{job="tundish"} 0`, `alertname="NoMetrics",job="tundish"`)
	p.expectAlerts(p.scrape())

	p.subscribe("deploys", "fixer", inbox.DefaultRules("deploys"))
	p.publish("deploys", "", "1")
	dead := p.deadJob("orders")
	postponed := p.postponedJob("welcome-emails")
	p.stopped("web", "ses_1", "run the tests again")
	p.clock.at.Add(2 * 3600)
	firing := []string{
		`alertname="UnreadMail"`, `alertname="StuckJob",subscription="welcome-emails"`, `alertname="DeadLetters",queue="orders"`,
		`alertname="StuckPrompt"`,
	}
	p.expectAlerts(p.scrape(), firing...)

	for n := range maxSeries {
		rules := inbox.DefaultRules(fmt.Sprint("tenant-", n))
		rules.Share, rules.Consume = inbox.One, inbox.OnAck
		p.subscribe(rules.Queue, "worker", rules)
	}
	p.expectAlerts(p.scrape(), firing...)

	p.pull("deploys", "fixer")
	_, err := service.CancelJobs(t.Context(), p.inbox, []int64{dead, postponed}, service.FullConsent)
	p.must(err)
	_, err = p.prompt.Dismiss(t.Context(), "web", "ses_1", p.prompts[0])
	p.must(err)
	p.expectAlerts(p.scrape())
}
