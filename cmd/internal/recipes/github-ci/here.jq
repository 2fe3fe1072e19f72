(.workflow_run // .check_run.check_suite) as $run | .sha as $sha
| [($run.head_repository // .repository).full_name]
  + ($run.head_branch // (.branches[]? | select(.commit.sha == $sha).name) | [.])
