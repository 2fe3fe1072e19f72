package inboxcmd

import (
	"cmp"
	"context"
	"os"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/builds/recording"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain"
)

// explainWatch carries out a watch. If a person has asked for one round, it then explains each branch (WATCH-2.5).
func explainWatch(ctx context.Context, env *cli.Env, watch builds.Watch) error {
	if !watch.Once || watch.IsLook || !env.IsScreen(env.Stdout) {
		return env.Net.Watch(ctx, watch)
	}
	var outcomes []builds.Outcome
	watch.Polled = func(outcome builds.Outcome) { outcomes = append(outcomes, outcome) }
	pollErr := env.Net.Watch(ctx, watch)
	paragraphs, err := watch.Builds.Explain(ctx, outcomes)
	env.Print("%s", strings.Join(paragraphs, "\n")) // Explain returns them even with an error
	return cmp.Or(pollErr, err, env.Flush())
}

// recordWatch records one round in a new file, even if its polls fail (WATCH-2.6).
func recordWatch(ctx context.Context, env *cli.Env, watch builds.Watch, path string) error {
	newWriteError := func(cause error) error {
		return &domain.Error{Code: domain.IO, Text: "the recording cannot be written", Err: cause, Remedy: "name a new file in a folder that you can write to"}
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return newWriteError(err)
	}
	var lines []byte
	watch.Recorded = func(poll recording.Poll) { lines = append(lines, poll.Encode()...) }
	pollErr := explainWatch(ctx, env, watch)

	_, err = file.Write(lines)
	switch err = cmp.Or(err, file.Close()); {
	case err != nil:
		os.Remove(path)
		return newWriteError(err)
	case len(lines) == 0:
		os.Remove(path)
	default:
		env.Note("sent no mail, and wrote %s; %s", path, recording.Notice)
	}
	return pollErr
}
