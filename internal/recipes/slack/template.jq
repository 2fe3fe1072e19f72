def typed: split("&lt;") | join("<") | split("&gt;") | join(">") | split("&amp;") | join("&");
def given: strings | select(. != "");
def line: gsub("\\s+"; " ");
def quoted: "> " + (split("\n") | join("\n> "));
def words: [.. | objects | first(.text, .url, .alt_text, .user_id, .name | given)] | join("");
def table: .rows[]? | map(words | line) | join(" | ");
def file: {
  name: "the file \(first(.name, .title, .id | given) // "without a name" | line)",
  source: [.mimetype, .url_private // .permalink | given],
  text: [.preview | given]};
def attachment: (.is_share or .is_msg_unfurl) as $forwarded | {
  name: (if $forwarded then "a forwarded message" elif any(.blocks[]?; .rows) then "a table" elif .from_url then "a link's preview" else "an attachment" end),
  source: [.author_name, .from_url // .title_link, .image_url | given],
  text: ([(.pretext, .title, .text, (.fields[]? | [.title, .value | given] | join(": ")) | given | typed),
      (.blocks[]? | if .rows then table else words end | given)] as $shown
    | if $shown == [] then [first((.message_blocks | words), .fallback | given)] else $shown end)};
.payload.event
| [(.files[]? | file), (.attachments[]? | attachment, (.files[]? | file)), (.blocks[]? | select(.rows) | {blocks: [.]} | attachment)] as $attached
| ([(.text | given | typed), ($attached[] | "Attached: \([.name, .source[]] | join(", ") | line)", (.text[] | quoted))] | join("\n")
  | gsub("(?im)^(?<forged>[^\\pL\\n]*slack: \\S+ in \\S+, thread )"; "\\\(.forged)")) as $body
| "Slack: \(.user // "somebody") in \(.channel), thread \(.thread_ts // .ts)"
  + if $attached == [] then "" else ", with \($attached | map(.name) | join(", "))" end
  + if $body | contains("\n") then ":\n" else ": " end + $body
