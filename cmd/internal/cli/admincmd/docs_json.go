package admincmd

import _ "embed"

// jsonFields is the part of the reference that lists the fields of the JSON output. It is both the last section of
// docs/reference.md and a topic of tundish docs, so it contains no relative links (VIEW-3.3).
//
//go:embed json.md
var jsonFields string

// jsonFieldsLink is how the guides link to jsonFields.
const jsonFieldsLink = "../reference.md#fields-of-the-json-output"

// jsonTopic returns the topic under which tundish docs prints jsonFields.
func jsonTopic() guide { return guide{"json", "The fields in each command's JSON output"} }

// allTopics returns everything that tundish docs can print.
func allTopics() []guide { return append(topics(), jsonTopic()) }
