package githubtest

import (
	"encoding/json"
	"net/http"
	"strings"
)

// graphQL answers the three queries of gh pr checks, which it tells apart by their words. It is
// not a GraphQL server.
func (q request) graphQL() answer {
	var asked struct {
		Query     string
		Variables struct {
			Owner, Repo, ID string
			Number          int `json:"pr_number"`
		}
	}
	if json.NewDecoder(q.Body).Decode(&asked) != nil {
		return refuse(http.StatusBadRequest, "Problems parsing JSON")
	}

	switch {
	case strings.Contains(asked.Query, `__type(name: "WorkflowRun")`):
		return ok(object{"data": object{"WorkflowRun": object{"fields": []object{{"name": "event"}}}}})
	case strings.Contains(asked.Query, "__type("):
		return ok(object{"data": object{}})
	case strings.Contains(asked.Query, "PullRequestByNumber"):
		r := q.s.repos[strings.ToLower(asked.Variables.Owner+"/"+asked.Variables.Repo)]
		if r != nil && asked.Variables.Number >= 1 && asked.Variables.Number <= len(r.pulls) {
			p := r.pulls[asked.Variables.Number-1]
			found := object{"id": node(p.id)["node_id"], "number": p.Number, "headRefName": p.head.branch}
			return ok(object{"data": object{"repository": object{"pullRequest": found}}})
		}
	case strings.Contains(asked.Query, "PullRequestStatusChecks"):
		for _, r := range q.s.repos {
			if pulls := where(r.pulls, func(p *Pull) bool { return node(p.id)["node_id"] == asked.Variables.ID }); pulls != nil {
				return ok(object{"data": object{"node": pulls[0].rollup()}})
			}
		}
	}
	return q.unknown()
}

// rollup has the check runs and statuses of a pull request's head, including those of runs that a newer
// one has superseded. A run without jobs has none.
func (p *Pull) rollup() object {
	r, sha := p.repo, p.head.after
	contexts := each(where(r.checks[sha], func(c *Check) bool { return !c.replaced }), func(c *Check) object {
		var workflowRun any
		if runs := where(r.runs, func(run *Run) bool { return run.suite == c.suite }); runs != nil {
			workflowRun = object{"event": runs[0].event, "workflow": object{"name": runs[0].workflow}}
		}
		return object{
			"__typename": "CheckRun", "name": c.name, "checkSuite": object{"workflowRun": workflowRun}, "detailsUrl": c.url,
			"status": strings.ToUpper(c.status()), "conclusion": orNull(strings.ToUpper(c.conclusion)),
			"startedAt": timestamp(c.started), "completedAt": timestamp(c.ended),
		}
	})
	for _, s := range r.statuses[sha] {
		contexts = append(contexts, object{"__typename": "StatusContext", "context": s.context, "state": strings.ToUpper(s.state), "createdAt": timestamp(s.at)})
	}
	page := object{"nodes": contexts, "pageInfo": object{"hasNextPage": false}}
	return object{"statusCheckRollup": object{"nodes": []object{{"commit": object{"statusCheckRollup": object{"contexts": page}}}}}}
}
