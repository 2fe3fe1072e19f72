package gitlab

import "github.com/tundish-go/tundish/cmd/internal/builds/recording"

// recordedFields lists the keys that this package reads. A replay lacks any other.
func recordedFields() recording.Fields {
	return recording.Fields{
		Kept: `access_level allow_failure approved_by base_sha bot builds_access_level can_merge commit created_at
			default_branch detailed_merge_status diff_refs downstream_pipeline draft failure_reason
			forked_from_project has_conflicts head_pipeline head_sha id iid merge_commit_sha
			merge_requests_access_level merge_status merge_when_pipeline_succeeds name notes
			only_allow_merge_if_pipeline_succeeds parent_ids path_with_namespace pipeline_id position project_id
			protected ref sha source source_branch source_project_id squash_commit_sha state status system tag
			target_branch target_project_id updated_at username`,
		Nameless: "author reviewers user",
		Links:    "target_url web_url",
		Texts:    "description new_path old_path title yaml_errors",
		Phrases:  []string{approvedNote, unapprovedNote, changesNote, commitsNote, droppedNote, pushedNote, trainNote},
	}
}
