package gitea

import "github.com/tundish-go/tundish/cmd/internal/builds/recording"

// recordedFields lists the keys that this package reads. A replay lacks any other.
func recordedFields() recording.Fields {
	return recording.Fields{
		Kept: `base comments_count commit commit_id context created_at default_branch dismissed draft
			enable_status_check full_name has_pull_requests head id jobs label login merge_commit_sha mergeable
			merged name number object official original_position parent parents position protected repo_id required_approvals
			sha state status status_check_contexts statuses team total_count type updated_at user_can_merge username
			workflow_runs`,
		Nameless: "committer user",
		Links:    "html_url target_url url",
		Texts:    "description path title",
		Phrases:  append(cancelledDescriptions(), skippedDescription, blockedDescription),
	}
}
