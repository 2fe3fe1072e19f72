.payload | .repository.full_name as $repo | (.pull_request // .issue) as $pr | (.review // .comment) as $said
| ($said.body // "" | gsub("(?s)(?<code>```.*?```|`[^`\n]+`)|<!--.*?-->"; .code // "" | gsub("<"; "\u0001")) | split("<details")
  | reduce (.[1:][] | split("</details>")) as $fold ({text: (.[0] // ""), depth: 0};
    .depth += 2 - ($fold | length) | if .depth > 0 then . else {text: (.text + "[folded]" + $fold[-1]), depth: 0} end)
  | .text | gsub("\u0001"; "<") | gsub("!\\[(?<name>[^]]*)\\]\\([^)]*\\)"; "[\(.name)]") | gsub("^\\s+|\\s+$"; "")) as $seen
| "\($repo)#\($pr.number)"
  + if $pr.author_association | IN(null, "OWNER", "MEMBER", "COLLABORATOR") then " (\($pr.title))" else "" end
  + ": \(.sender.login) "
  + if .action == "review_requested" then "asks \(.requested_reviewer.login // .requested_team.name // "somebody") for a review"
    else {approved: "approved", changes_requested: "requested changes"}[$said.state // ""] // "commented" end
  + if $said.path then " on \($said.path):\($said.line // $said.original_line // 1)" else "" end
  + ". Read: "
  + if $said.path then "gh api repos/\($repo)/pulls/comments/\($said.id) --jq .body"
    elif .review then "gh api repos/\($repo)/pulls/\($pr.number)/reviews/\($said.id) --jq .body"
    elif .comment then "gh api repos/\($repo)/issues/comments/\($said.id) --jq .body"
    else "gh pr diff \($pr.number) --repo \($repo)" end
  + if $seen == "" then "" else " | \($seen | if length > 300 then .[:300] + "…" else . end)" end
| gsub("\\s+"; " ")
