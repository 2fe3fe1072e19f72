// Package guides embeds the pages that tundish docs prints.
//
// This package is not covered by the guides and may change in any release.
package guides

import "embed"

// Pages has one file, TOPIC.md, for each guide. It leaves out the index, README.md.
//
//go:embed [a-z]*.md
var Pages embed.FS
