.payload | "fixed builds" as $withdraw | .object_kind == "pipeline" and .object_attributes.status == "failed"
