package cli

import (
	"context"
	"log/slog"
)

// inboxLog is the [slog.Handler] of an inbox. It prints each warning as a note, with its attributes in parentheses.
type inboxLog struct{ env *Env }

func (inboxLog) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelWarn }
func (l inboxLog) WithAttrs([]slog.Attr) slog.Handler             { return l }
func (l inboxLog) WithGroup(string) slog.Handler                  { return l }

func (l inboxLog) Handle(_ context.Context, record slog.Record) error {
	line := recordText(record)
	if before := l.env.BeforeInboxWarning; before != nil {
		before(line)
	}
	l.env.Warn(line)
	return nil
}
