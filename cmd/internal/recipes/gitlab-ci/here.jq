select((.merge_request.source_project_id // .project.id) == .project.id)
| [.project.path_with_namespace, .merge_request.source_branch // .object_attributes.ref]
