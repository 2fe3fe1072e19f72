package github

import "github.com/tundish-go/tundish/cmd/internal/builds/recording"

// recordedFields lists the keys that this package reads. A replay lacks any other.
func recordedFields() recording.Fields {
	return recording.Fields{
		Kept: `annotation_level app author_association auto_merge base check_runs check_suite check_suite_id comments
			commit commit_id completed_at conclusion context contexts created_at default_branch draft event full_name
			has_pull_requests head head_branch head_repository head_sha id in_reply_to_id jobs login merge_commit_sha
			mergeable mergeable_state merged merged_at name number object original_commit_id output parameters parent
			parents permission permissions protected protection pull_request_review_id push ref repo requested_teams
			required_status_checks review_comments reviewers run_attempt run_started_at sha slug stack started_at state status
			statuses submitted_at total_count updated_at workflow_id workflow_runs`,
		Nameless: "actor author committer requested_reviewers steps user",
		Links:    "check_run_url details_url html_url target_url",
		Texts:    "description message path summary text title",
		Phrases:  []string{timeoutPhrase, "dependabot", "copilot"},
	}
}
