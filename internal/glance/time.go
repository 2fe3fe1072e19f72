package glance

import "github.com/tundish-go/tundish/internal/lib/humanize"

// Span is [humanize.Span].
func Span(seconds int64) string { return humanize.Span(seconds) }

// Count is [humanize.Count].
func Count(n int64, thing string) string { return humanize.Count(n, thing) }
