package cli

import (
	"context"
	"log/slog"
	"slices"
	"strings"
)

// Logger returns the logger of a long-running command, which writes records of at least the given level to standard
// error. A screen gets notes, and a file or a pipe gets key=value lines for programs (OUT-16.14).
func (env *Env) Logger(level slog.Level) *slog.Logger {
	if env.IsScreen(env.Stderr) {
		return slog.New(screenLog{env: env, level: level})
	}
	return slog.New(slog.NewTextHandler(env.Stderr, &slog.HandlerOptions{Level: level}))
}

// screenLog is a [slog.Handler] that prints each record as a note, with its attributes in parentheses.
type screenLog struct {
	env   *Env
	level slog.Level
	attrs []slog.Attr
}

func (l screenLog) Enabled(_ context.Context, level slog.Level) bool { return level >= l.level }
func (l screenLog) WithGroup(string) slog.Handler                    { return l }

func (l screenLog) WithAttrs(attrs []slog.Attr) slog.Handler {
	l.attrs = slices.Concat(l.attrs, attrs)
	return l
}

func (l screenLog) Handle(_ context.Context, record slog.Record) error {
	severity := ""
	switch {
	case record.Level >= slog.LevelError:
		severity = "error: "
	case record.Level >= slog.LevelWarn:
		severity = "warning: "
	}
	l.env.Note("%s%s", severity, recordText(record, l.attrs...))
	return nil
}

// recordText returns a record's message, followed in parentheses by the logger's attributes and its own.
func recordText(record slog.Record, loggerAttrs ...slog.Attr) string {
	text := strings.TrimPrefix(record.Message, "tundish: ") // a note begins with that anyway
	var details []string
	for _, attr := range slices.AppendSeq(slices.Clone(loggerAttrs), record.Attrs) {
		details = append(details, attr.String())
	}
	if len(details) > 0 {
		text += " (" + strings.Join(details, ", ") + ")"
	}
	return text
}
