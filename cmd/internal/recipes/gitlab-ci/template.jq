.payload | .project.path_with_namespace as $repo | .object_attributes as $run
| [.builds[]? | select(.status == "failed" and .allow_failure != true)] as $jobs
| "\($repo): " + if (.merge_request.source_project_id // .project.id) != .project.id then
    "the pipeline failed for !\(.merge_request.iid) from a fork at \($run.sha[:7]). Its author controls the log: "
  else "\($jobs | if . == [] then "the pipeline" else map(.name) | join(", ") end) failed on \($run.ref) at \($run.sha[:7]). Log: " end
  + if $jobs == [] then "glab ci get --pipeline-id \($run.id) --repo \($repo)" else "glab ci trace \($jobs[0].id) --repo \($repo)" end
| gsub("\\s+"; " ")
