package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

const (
	backlogWebhooks = 10_000
	backlogRounds   = 5
)

// backlog makes the table of the processor time in which pulls reach a failed build behind other webhooks.
func backlog(ctx context.Context, dir string, programs []program, releaseDir string) error {
	table := fmt.Sprintf("%s, load %s, %d webhooks of %d bytes: median processor time of %d scans in ms\n\n",
		machine(), load(), backlogWebhooks, len(passedRun()), backlogRounds)
	table += "| build | this tree | the release | ratio |\n|---|---:|---:|---:|\n"

	for _, p := range programs {
		row, err := backlogRow(ctx, dir, p, filepath.Join(releaseDir, "tundish-"+p.name))
		if err != nil {
			return err
		}
		table += row
	}

	_, err := os.Stdout.WriteString(table)
	return err
}

// backlogRow lets a build and its release scan the same queue in turn.
func backlogRow(ctx context.Context, dir string, p program, release string) (string, error) {
	config := filepath.Join(dir, p.name+".yml")
	if err := os.WriteFile(config, []byte("format: 1\ndatabase: "+p.name+".db\nqueues:\n  github: {}\n"), 0o600); err != nil {
		return "", err
	}

	failedRun := strings.Replace(passedRun(), "success", "failure", 1)
	publish := exec.CommandContext(ctx, release, "--config", config, "publish", "github", "--lines")
	publish.Stdin = strings.NewReader(strings.Repeat(passedRun(), backlogWebhooks) + failedRun)
	if err := publish.Run(); err != nil {
		return "", fmt.Errorf("publishing the webhooks: %w", err)
	}

	times := map[string][]time.Duration{}
	for round := range backlogRounds {
		for i, path := range []string{p.path, release} {
			used, err := scanBacklog(ctx, path, config, fmt.Sprintf("scan-%d-%d", round, i))
			if err != nil {
				return "", err
			}
			times[path] = append(times[path], used)
		}
	}

	ours, released := ms(median(times[p.path])), ms(median(times[release]))
	return fmt.Sprintf("| %s | %.0f | %.0f | %.2f |\n", p.name, ours, released, ours/released), nil
}

// scanBacklog creates a subscription, and returns the processor time of its pulls until the failed build arrives.
func scanBacklog(ctx context.Context, path, config, name string) (used time.Duration, _ error) {
	subscribe := exec.CommandContext(ctx, path, "--config", config, "subscribe", name, "--as", name, "--recipe", "github-ci")
	if out, err := subscribe.CombinedOutput(); err != nil {
		return 0, fmt.Errorf("%w: %s", err, out)
	}

	const maxPulls = 100
	for range maxPulls {
		pull := exec.CommandContext(ctx, path, "--config", config, "pull", name, "--as", name)
		out, err := pull.CombinedOutput()
		if err != nil {
			return 0, fmt.Errorf("%w: %s", err, out)
		}

		used += pull.ProcessState.UserTime() + pull.ProcessState.SystemTime()
		if strings.Contains(string(out), " delivered=1 ") {
			return used, nil
		}
	}
	return 0, fmt.Errorf("%s did not deliver the failed build in %d pulls", path, maxPulls)
}

// passedRun returns a line of about 10 KB. As in GitHub's webhooks, most of that is links, counts and flags.
func passedRun() string {
	var details strings.Builder
	for i := range 31 {
		fmt.Fprintf(&details, `"part%[1]d_url":"https://api.example.com/repos/acme/shop/part%[1]d{/number}","part%[1]d_count":%[1]d,"has_part%[1]d":true,`, i)
	}
	return fmt.Sprintf(`{"action":"completed","workflow_run":{%[1]s"name":"test","head_branch":"main","conclusion":"success"},`+
		`"repository":{%[1]s"full_name":"acme/shop"},"sender":{%[1]s"login":"ann"}}`+"\n", details.String())
}
