.payload | "fixed builds" as $withdraw
| if .context and .sha then
  (.state == "failure" or .state == "error")
  and (.sha as $sha | .branches // [] | length == 0 or length >= 10 or any(.commit.sha == $sha))
else .action == "completed" and (
  .workflow_run // (.check_run | select(.app.slug != "github-actions"))
  | .conclusion | IN("failure", "timed_out", "startup_failure")) end
