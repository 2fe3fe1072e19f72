package gitlabtest

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// find returns the answer to a request: an object, a list of them, a text, or nil.
func (s *Server) find(req *http.Request) any {
	_, route, _ := strings.Cut(req.URL.EscapedPath(), "/api/v4/")
	path, query := strings.Split(route, "/"), req.URL.Query()
	for i := range path {
		path[i], _ = url.PathUnescape(path[i])
	}
	isInProject := len(path) >= 2 && path[0] == "projects" && (path[1] == Project || path[1] == strconv.Itoa(projectID))
	switch {
	case req.Method != http.MethodGet:
		return nil
	case path[0] == "user":
		return s.user("me")
	case path[0] == "users" && len(path) == 2:
		return s.findProfile(path[1])
	case !isInProject:
		return nil
	case len(path) == 2:
		return object{"id": projectID, "path_with_namespace": Project, "default_branch": "main", "only_allow_merge_if_pipeline_succeeds": false, "web_url": pages}
	}

	path = append(path[2:], "", "", "")
	switch path[0] {
	case "repository":
		return s.findInRepository(path[1], path[2], path[3], query)
	case "pipelines":
		return s.findInPipelines(path[1], path[2], query)
	case "jobs":
		return s.findJob(path[1], path[2])
	case "merge_requests":
		return s.findInRequests(path[1], path[2], path[3], query)
	case "members":
		for login, level := range s.Roles {
			if user := s.user(login); fmt.Sprint(user["id"]) == path[2] {
				user["access_level"] = level
				return user
			}
		}
	}
	return nil
}

func (s *Server) user(login string) object {
	if !slices.Contains(s.logins, login) {
		s.logins = append(s.logins, login)
	}
	return object{"id": slices.Index(s.logins, login) + 1, "username": login, "name": login, "state": "active"}
}

// findProfile returns the user with an id. GitLab gives the user of an access token a name with _bot_.
func (s *Server) findProfile(id string) any {
	for _, login := range s.logins {
		if user := s.user(login); fmt.Sprint(user["id"]) == id {
			user["bot"] = strings.Contains(login, "_bot_")
			return user
		}
	}
	return nil
}

func (s *Server) findInRepository(kind, name, below string, query url.Values) any {
	if head, exists := s.branches[name]; kind == "branches" && exists {
		return object{"name": name, "protected": name == "main", "commit": object{"id": head, "parent_ids": s.parents[head]}}
	}
	if kind == "commits" && name == "" {
		return s.listCommits(cmp.Or(query.Get("ref_name"), "main"), query.Get("first_parent") == "true")
	}

	parents, exists := s.parents[name]
	if kind != "commits" || !exists {
		return nil
	} else if below == "" {
		return object{"id": name, "parent_ids": parents}
	}

	var statuses []object
	for _, p := range s.pipelines {
		for _, job := range p.jobs {
			if p.sha == name && query.Get("pipeline_id") == strconv.Itoa(p.id) {
				statuses = append(statuses, object{
					"id": job.id, "name": job.Name, "status": job.Status, "allow_failure": job.AllowFailure, "description": job.Description, "pipeline_id": p.id,
				})
			}
		}
	}
	return statuses
}

// listCommits returns the history of a branch or a commit, the newest first. That of an unknown one is empty.
func (s *Server) listCommits(ref string, onlyFirstParents bool) (listed []object) {
	isReached := map[string]bool{cmp.Or(s.branches[ref], ref): true}
	for _, id := range slices.Backward(s.commits) {
		if !isReached[id] {
			continue
		}
		listed = append(listed, object{"id": id, "parent_ids": s.parents[id]})
		for i, parent := range s.parents[id] {
			isReached[parent] = isReached[parent] || i == 0 || !onlyFirstParents
		}
	}
	return listed
}

func (p *Pipeline) object() object {
	return object{
		"id": p.id, "project_id": projectID, "sha": p.sha, "ref": p.ref, "source": p.Source, "status": p.Status,
		"created_at": stamp(p.updated), "updated_at": stamp(p.updated), "web_url": fmt.Sprint(pages, "/-/pipelines/", p.id),
	}
}

func (s *Server) findInPipelines(id, below string, query url.Values) any {
	var listed []object
	for _, p := range slices.Backward(s.pipelines) {
		if strconv.Itoa(p.id) == id {
			return p.find(below)
		}
		if p.Source != "parent_pipeline" && (!query.Has("sha") || query.Get("sha") == p.sha) {
			listed = append(listed, p.object())
		}
	}
	if id != "" {
		return nil
	}
	return listed
}

func (p *Pipeline) find(below string) any {
	if below == "" {
		whole := p.object()
		whole["user"], whole["tag"], whole["yaml_errors"] = p.server.user(p.User), false, p.YAMLErrors
		return whole
	}
	var jobs []object
	for _, job := range slices.Backward(p.jobs) {
		if job.Description == "" && (job.Child != nil) == (below == "bridges") {
			jobs = append(jobs, job.object(p))
		}
	}
	return jobs
}

func (j Job) object(p *Pipeline) object {
	job := object{"id": j.id, "name": j.Name, "status": j.Status, "allow_failure": j.AllowFailure, "pipeline": p.object(), "web_url": fmt.Sprint(pages, "/-/jobs/", j.id)}
	if j.Reason != "" {
		job["failure_reason"] = j.Reason
	}
	if j.Child != nil {
		job["downstream_pipeline"] = j.Child.object()
	}
	return job
}

func (s *Server) findJob(id, below string) any {
	for _, p := range s.pipelines {
		for _, job := range p.jobs {
			if strconv.Itoa(job.id) != id {
				continue
			} else if below == "trace" {
				return job.trace()
			}
			return job.object(p)
		}
	}
	return nil
}

// trace returns the job's trace, stamped as by a runner since version 18.7.
func (j Job) trace() string {
	var text strings.Builder
	line := func(stream, words string) { text.WriteString("2026-01-02T03:04:05.000000Z " + stream + words + "\n") }
	section := func(name, output string) {
		line("00O+", "section_start:1767323045:"+name+"\r\x1b[0K")
		line("00O+", "\x1b[0K\x1b[36;1mThe title of "+name+"\x1b[0;m")
		for words := range strings.SplitSeq(output, "\n") {
			line("01O ", words)
		}
		line("00O ", "section_end:1767323045:"+name+"\r\x1b[0K")
	}
	section("get_sources", "WARNING: nothing to fetch")
	section("step_script", j.Output)
	section("after_script", "ERROR: after the script")
	line("00O ", "\x1b[31;1mERROR: Job failed: exit code 1\x1b[0;m")
	return text.String()
}

func (m *MergeRequest) object() object {
	var mergeCommit any
	if m.mergeCommit != "" {
		mergeCommit = m.mergeCommit
	}
	status := "can_be_merged"
	if m.Conflict {
		status = "cannot_be_merged"
	}
	return object{
		"id": 7000 + m.number, "iid": m.number, "project_id": projectID, "title": "Work on " + m.branch, "state": m.State, "author": m.server.user(m.Author),
		"source_project_id": projectID, "source_branch": m.branch, "target_project_id": projectID, "target_branch": "main",
		"sha": cmp.Or(m.mergedHead, m.server.branches[m.branch]), "merge_commit_sha": mergeCommit,
		"draft": m.Draft, "merge_when_pipeline_succeeds": m.AutoMerge, "has_conflicts": m.Conflict, "merge_status": status, "detailed_merge_status": m.Obstacle,
		"references": object{"full": fmt.Sprint(Project, "!", m.number)},
		"created_at": "2000-01-01T00:00:00.000Z", "updated_at": "2000-01-01T00:00:00.000Z", "web_url": fmt.Sprint(pages, "/-/merge_requests/", m.number),
	}
}

func (s *Server) findInRequests(number, below, id string, query url.Values) any {
	var listed []object
	for _, m := range slices.Backward(s.requests) {
		if m.isDeleted {
			continue
		}
		if strconv.Itoa(m.number) == number {
			return m.find(below, id)
		}
		if !query.Has("source_branch") || query.Get("source_branch") == m.branch {
			listed = append(listed, m.object())
		}
	}
	if number != "" {
		return nil
	}
	return listed
}

func (m *MergeRequest) find(below, id string) any {
	var listed []object
	switch below {
	case "":
		whole := m.object()
		whole["user"] = object{"can_merge": m.server.Roles["me"] >= 40}
		if m.HeadPipeline != nil {
			whole["head_pipeline"] = m.HeadPipeline.find("")
		}
		return whole
	case "pipelines":
		for _, p := range slices.Backward(m.pipelines) {
			listed = append(listed, p.object())
		}
	case "discussions":
		for i, notes := range m.discussions {
			listed = append(listed, object{"id": fmt.Sprintf("%040x", i), "individual_note": notes[0]["type"] == nil, "notes": notes})
		}
	case "notes":
		notes := slices.Concat(m.discussions...)
		if at := slices.IndexFunc(notes, func(note object) bool { return fmt.Sprint(note["id"]) == id }); at >= 0 {
			return notes[at]
		}
		return nil
	case "reviewers":
		for _, login := range slices.Sorted(maps.Keys(m.Reviewers)) {
			listed = append(listed, object{"user": m.server.user(login), "state": m.Reviewers[login]})
		}
	case "approvals":
		approvers := []object{}
		for _, login := range slices.Sorted(maps.Keys(m.Reviewers)) {
			if m.Reviewers[login] == "approved" {
				approvers = append(approvers, object{"user": m.server.user(login)})
			}
		}
		return object{"approved_by": approvers}
	default:
		return nil
	}
	return listed
}
