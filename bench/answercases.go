package main

import (
	"os"
	"path/filepath"
	"strings"
)

// answerCases are the commands that explain a queue. The oldest item is a dead letter, and the worker has
// read all others, so that no count of a backlog is timed.
func answerCases() []scaleCase {
	answer := func(words ...string) scaleCase {
		return scaleCase{"answer: " + strings.Join(words, " "), noLimits, oneDeadLetter, func(*site, int) []string { return words }}
	}
	promptIDs := map[*site]string{}
	return []scaleCase{
		answer("subscriptions"),
		answer("subscriptions", "s"),
		answer("show", "2", "--json"),
		answer("list", "q", "--json"),
		answer("list", "--parked", "--json"),
		answer("subscribe", "--queue", "q", "--filter", ".payload.number > 5", "--dry-run"),
		answer("retention", "q", "--all"),
		{"answer: outbox show", noLimits, func(_ *yard, at *site) (err error) {
			promptIDs[at], err = acceptPrompt(at)
			return err
		}, func(at *site, _ int) []string { return []string{"outbox", "show", promptIDs[at]} }},
	}
}

func oneDeadLetter(_ *yard, at *site) error {
	for _, step := range [][]string{
		{"subscribe", "s", "--as", "w", "--queue", "q", "--share", "one", "--consume", "on-ack", "--limit", "1", "--max-attempts", "1", "--filter", ".payload.number >= 0"},
		{"pull", "s", "--as", "w"}, {"nack", "1", "--as", "w", "--reason", "outage"}, {"seek", "s", "--as", "w", "--to", "new"},
	} {
		if err := at.step(step...); err != nil {
			return err
		}
	}
	return nil
}

// acceptPrompt accepts a prompt for an agent, whose mailbox outbox show then searches, and returns its id.
func acceptPrompt(at *site) (string, error) {
	if err := at.step("send", "w", "hello", "--as", "ann"); err != nil {
		return "", err
	}
	printed := filepath.Join(filepath.Dir(at.db), "prompt-id")
	if _, err := run(command{args: at.command("outbox", "accept", "web", "w", "run the tests"), output: printed}); err != nil {
		return "", err
	}
	id, err := os.ReadFile(printed)
	return strings.TrimSpace(string(id)), err
}
