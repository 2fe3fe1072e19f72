.payload.event
| (.text // "" | split("&lt;") | join("<") | split("&gt;") | join(">") | split("&amp;") | join("&")) as $text
| "Slack: \(.user // "somebody") in \(.channel), thread \(.thread_ts // .ts): \($text | if length > 600 then .[:600] + "…" else . end)"
| gsub("\\s+"; " ")
