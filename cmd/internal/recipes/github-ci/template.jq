.payload | .repository.full_name as $repo | (.workflow_run // .check_run) as $run
| ({timed_out: "timed out", startup_failure: "did not start"}[$run.conclusion // ""] // "failed") as $end
| ($run.head_repository.full_name // $repo) as $from
| "\($repo): " + if $run == null then
    .sha as $sha | "\(.context) failed on \([.branches[]? | select(.commit.sha == $sha).name][0] // "an unknown branch") at \($sha[:7])."
    + if .target_url then " Log: \(.target_url)" else "" end
    + if .description and .branches[0] then " | \(.description)" else "" end
  elif $from != $repo then
    "a workflow \($end) in the fork of \($from | split("/")[0]), on its \(($run.head_branch // "branch")[:40]) at \($run.head_sha[:7]). "
    + "Its author controls the log: gh run view \($run.id) --repo \($repo) --log-failed"
  else
    "\([$run.name, .workflow.path, "a workflow" | select((. // "") != "")][0]) \($end) "
    + "on \($run.head_branch // $run.check_suite.head_branch // "a fork") at \($run.head_sha[:7]). Log: "
    + if .workflow_run then "gh run view \($run.id) --repo \($repo) --log-failed"
      else "gh api repos/\($repo)/check-runs/\($run.id) --jq .output" end
  end
| gsub("\\s+"; " ")
