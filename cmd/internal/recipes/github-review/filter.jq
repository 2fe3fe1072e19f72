.payload | (.pull_request // .issue) as $pr | (.review // .comment) as $said
| ($pr.user != null and $pr.user.login == .sender.login) as $own
| (.action == "review_requested" or (.action == "submitted" and .review != null)
  or (.action == "created" and .comment != null and (.pull_request // .issue.pull_request) != null))
and (($said // if $own then $pr else null end).author_association | IN(null, "OWNER", "MEMBER", "COLLABORATOR"))
and ($own and ($said.in_reply_to_id != null or ($said.state == "commented" and ($said.body // "") == "")) | not)
