// Package guides embeds the pages that tundish docs prints.
//
// No guide shows this package, so any release may change it.
package guides

import "embed"

// Pages has one file, TOPIC.md, for each guide. It leaves out the index, README.md.
//
//go:embed [a-z]*.md
var Pages embed.FS
