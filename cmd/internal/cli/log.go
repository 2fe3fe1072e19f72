package cli

import (
	"context"
	"log/slog"
	"slices"
	"strings"
)

// Logger returns the logger of a long-running command, which writes records of at least the given level to standard
// error. A screen gets notes, and a file or a pipe gets key=value lines for programs (OUT-16.14). Those lines
// always include the time, and notes do if showsTime is set.
func (env *Env) Logger(level slog.Level, showsTime bool) *slog.Logger {
	if env.IsScreen(env.Stderr) {
		return slog.New(screenLog{env: env, level: level, showsTime: showsTime})
	}
	return slog.New(slog.NewTextHandler(env.Stderr, &slog.HandlerOptions{Level: level}))
}

// screenLog is a [slog.Handler] that prints each record as a note, with its attributes in parentheses.
type screenLog struct {
	env       *Env
	level     slog.Level
	showsTime bool
	attrs     []slog.Attr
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
	timestamp := ""
	if l.showsTime {
		timestamp = record.Time.Format("Jan 2 15:04:05 ")
	}
	l.env.Note("%s%s%s", timestamp, severity, recordText(record, l.attrs...))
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
