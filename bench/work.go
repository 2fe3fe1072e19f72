package main

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

const workRounds = 3

// work compares tundish work with xargs on jobs that do nothing, and measures its memory while a job prints much.
func work(dir string, programs []program, jobs int) error {
	xargs, err := exec.LookPath("xargs")
	many, one := filepath.Join(dir, "many"), filepath.Join(dir, "one")
	if err := cmp.Or(err, os.WriteFile(many, []byte(strings.Repeat("1\n", jobs)), 0o600), os.WriteFile(one, []byte("1\n"), 0o600)); err != nil {
		return err
	}

	_, _ = fmt.Fprintf(os.Stdout, "%s; medians of %d rounds of %d jobs\n\n", machine(), workRounds, jobs)
	_, _ = fmt.Fprintln(os.Stdout, "| build | `work`, ms a job | `xargs -n1`, ms a job | difference, ms | memory with 1 GB of output, MB |\n|---|---:|---:|---:|---:|")

	for _, p := range programs {
		var ours, theirs []time.Duration
		for range workRounds {
			worked, err := runJobs(dir, p, many, "true")
			if err != nil {
				return err
			}
			bare, err := run(command{args: []string{xargs, "-n1", "true"}, stdin: many})
			if err != nil {
				return err
			}
			ours, theirs = append(ours, worked.wall/time.Duration(jobs)), append(theirs, bare.wall/time.Duration(jobs))
		}

		loud, err := runJobs(dir, p, one, "head", "-c", "1000000000", "/dev/zero")
		if err != nil {
			return err
		}

		_, _ = fmt.Fprintf(os.Stdout, "| %s | %.1f | %.1f | %.1f | %d |\n",
			p.name, ms(median(ours)), ms(median(theirs)), ms(median(ours)-median(theirs)), loud.memory()/1e6)
	}
	return nil
}

// runJobs publishes the lines of a file to a new database, and measures the runner that works through them.
func runJobs(dir string, p program, lines string, job ...string) (outcome, error) {
	home, err := os.MkdirTemp(dir, "work-")
	if err != nil {
		return outcome{}, err
	}
	config := filepath.Join(home, "config.yml")
	if err := os.WriteFile(config, []byte("format: 1\ndatabase: jobs.db\n"), 0o600); err != nil {
		return outcome{}, err
	}
	tundish, env := []string{p.path, "--config", config}, []string{"HOME=" + home}
	if _, err := run(command{args: slices.Concat(tundish, []string{"publish", "jobs", "--lines"}), env: env, stdin: lines}); err != nil {
		return outcome{}, err
	}
	return run(command{args: slices.Concat(tundish, []string{"work", "night", "--queue", "jobs", "--"}, job), env: env})
}
