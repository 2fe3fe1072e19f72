def typed: split("&lt;") | join("<") | split("&gt;") | join(">") | split("&amp;") | join("&");
def given: strings | select(. != "");
def line: gsub("\\s+"; " ");
def quoted: "> " + (split("\n") | join("\n> "));
def run: [.elements[]? | .text // .url // .user_id // .channel_id // .name // ""] | add // "";
def cell: .text // ([.elements[]? | if .type == "rich_text_list" then .elements[]? end | run] | join(" "));
def table: .rows | (500 / ([(.[] | length), 1] | max) | floor) as $most
  | (.[:$most][] | [.[]? | cell] | join(" | ") | split("\n") | join(" ")), (length - $most | select(. > 0) | "… and \(.) more in the payload");
def lines: if type == "array" then .[] | lines
  elif type != "object" then empty
  elif .rows then table
  elif .type == "mrkdwn" then .text | given | typed
  elif .type == "rich_text_section" or .type == "rich_text_quote" or .type == "rich_text_preformatted" then run | given
  else (.text, .url, .alt_text | given), (.title, .text, .fields, .elements, .message, .blocks | values | lines) end;
def file: {
  name: "the file \(first(.name, .title, .id | given) // "without a name" | line)",
  source: [.mimetype, .url_private // .permalink | given],
  text: [.preview | given]};
def attachment: (.is_share or .is_msg_unfurl) as $forwarded | {
  name: (if $forwarded then "a forwarded message" elif any(.blocks[]?; .rows) then "a table" elif .from_url then "a link's preview" else "an attachment" end),
  source: [.author_name, .from_url // .title_link, .image_url | given],
  text: ([.pretext, .title, .text, (.fields[]? | [.title, .value | given] | join(": ")) | given | typed] as $plain
    | ($forwarded and (.text // "") != "") as $textRepeatsRichText
    | ($plain + ([(.blocks // .message_blocks[]?.message.blocks)[]? | select($textRepeatsRichText and .type == "rich_text" | not) | lines] - $plain)) as $shown
    | if $shown == [] then [.fallback | given] else $shown end)};
.payload.event
| [(.files[]? | file), (.attachments[]? | attachment, (.files[]? | file)), (.blocks[]? | select(.rows) | {blocks: [.]} | attachment)] as $attached
| ([(.text | given | typed), ($attached[] | "Attached: \([.name, .source[]] | join(", ") | line)", (.text[] | quoted))] | join("\n")
  | gsub("(?im)^(?<forged>[^\\pL\\n]*slack: \\S+ in \\S+, thread )"; "\\\(.forged)")) as $body
| "Slack: \(.user // "somebody") in \(.channel), thread \(.thread_ts // .ts)"
  + if $attached == [] then "" else ", with \($attached | map(.name) | join(", "))" end
  + if $body | contains("\n") then ":\n" else ": " end + $body
