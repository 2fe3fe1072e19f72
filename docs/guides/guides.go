// Package guides embeds the pages that tundish docs prints.
package guides

import "embed"

// Pages has one file, TOPIC.md, for each guide.
//
//go:embed *.md
var Pages embed.FS
