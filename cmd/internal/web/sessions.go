package web

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// repository groups the agents that have a session in one git repository. Agents without sessions
// are in a group without a name.
type repository struct {
	Name   string
	Agents []agentRow
}

// agentRow is an agent with its sessions and the questions whose answers it waits for.
type agentRow struct {
	service.Agent
	ID       string // of its row
	isRepeat bool   // the agent has a row in another repository too, which has its field
	Sessions []sessionRow
	Waits    []app.Letter // its questions that block it
	Left     []branchRow  // the branches that its closed sessions have left
	Said     rules.LastWords
	Answer   *field // writes to the agent; nil if the row has no field
}

// sessionRow is a session with the checks of its branch.
type sessionRow struct {
	session.Session
	Own        branchRow // the branch that is checked out
	Repository string
	isWatched  bool        // the poller is asked to poll its branch
	Others     []branchRow // the latest branches that it has pushed, except the one that is checked out
	More       int         // how many pushed branches Others leaves out
}

// isUnwatched reports whether the session is open on a branch whose builds tundish has not
// seen, or no longer watches.
func (s sessionRow) isUnwatched() bool {
	isSeen := s.isWatched && s.Own.Polled
	return s.State != session.Closed && s.Branch != "" && !isSeen
}

const maxBranches = 5

// branchesLeft returns the branches of closed sessions, by agent.
func branchesLeft(status *service.Status) map[string][]branchRow {
	left := map[string][]branchRow{}
	for _, b := range status.Branches {
		if b.Session == nil && service.IsWorthShowing(b) {
			left[b.Agent()] = append(left[b.Agent()], newBranchRow(b.Name, b.Upstream, b.BranchSummary, status))
		}
	}
	return left
}

func newsKey(branch session.Upstream) string { return branch.Repo + ":" + branch.Branch }

// newsKeys returns the item keys, REPO:BRANCH, under which the poller publishes news of the agent's
// branches and of the branches in earlier. The keys are sorted and distinct.
func (a agentRow) newsKeys(earlier []session.Upstream) (keys []string) {
	for _, branch := range earlier {
		keys = append(keys, newsKey(branch))
	}
	for _, s := range a.Sessions {
		keys = append(keys, s.Own.News)
		for _, other := range s.Others {
			keys = append(keys, other.News)
		}
	}
	slices.Sort(keys)
	return slices.DeleteFunc(slices.Compact(keys), func(key string) bool { return key == "" })
}

// readSessions returns the sessions of each agent, with the checks of their branches. A repository
// is called by its name on its server if one of its sessions knows that, and otherwise by the folder of
// its main worktree.
func (s *server) readSessions(ctx context.Context, status *service.Status) (map[string][]sessionRow, error) {
	rows, names := map[string][]sessionRow{}, map[string]string{}
	watched := s.Sessions.BranchesToPoll()
	for _, a := range status.Agents {
		for _, one := range a.Wake.Sessions {
			row := sessionRow{Session: one, Repository: git.MainWorktree(one.Folder)}
			row.isWatched = slices.ContainsFunc(watched, one.Upstream.Same)
			if one.Upstream.Repo != "" {
				summary, err := s.Builds.Branch(ctx, one.Upstream)
				if err != nil {
					return nil, err
				}
				names[row.Repository], row.Own = one.Upstream.Repo, newBranchRow("", one.Upstream, summary, status)
			}

			others := slices.DeleteFunc(slices.Clone(one.Pushed), one.Upstream.Same)
			row.More = max(0, len(others)-maxBranches)
			for _, branch := range others[:len(others)-row.More] {
				summary, err := s.Builds.Branch(ctx, branch)
				if err != nil {
					return nil, err
				}
				name := branch.Branch + branch.OnServer(append(slices.Clip(one.Pushed), one.Upstream))
				row.Others = append(row.Others, newBranchRow(name, branch, summary, status))
			}
			rows[a.Name] = append(rows[a.Name], row)
		}
	}

	for _, sessions := range rows {
		for i, row := range sessions {
			sessions[i].Repository = cmp.Or(names[row.Repository], humanize.Path(row.Repository, s.Home))
		}
	}
	return rows, nil
}

func (state *snapshot) row(a service.Agent, blocking []app.Letter) agentRow {
	questions := slices.DeleteFunc(slices.Clone(blocking), func(q app.Letter) bool { return q.From != a.Name })
	return agentRow{Agent: a, Sessions: state.Sessions[a.Name], Waits: questions, Left: state.Left[a.Name]}
}

// repositories groups the agents by repository. It includes every agent that has an open session,
// waits for an answer or has left a branch, and other agents while there are fewer than maxRows. more is how many agents
// it left out. Groups and agents are ordered by name, so that they do not move when the page
// refreshes, but closed agents come last in their group (WEB-1).
func (s *server) repositories(state *snapshot, blocking []app.Letter) (all []repository, more int) {
	shown := map[string]service.Agent{}
	for _, q := range blocking { // an agent that waits for an answer may have no mailbox yet
		shown[q.From] = service.Agent{Agent: app.Agent{Name: q.From}}
	}
	for name := range state.Left { // a pull request can outlast its agent's place in the list
		shown[name] = service.Agent{Agent: app.Agent{Name: name}}
	}
	for _, a := range state.Status.Agents {
		_, waits := shown[a.Name]
		isOpen := len(a.Wake.Sessions) > 0 && !a.Closed()
		if waits || isOpen || len(shown) < maxRows {
			shown[a.Name] = a
		} else {
			more++
		}
	}

	groups := map[string][]agentRow{}
	for _, name := range slices.Sorted(maps.Keys(shown)) {
		row, in := state.row(shown[name], blocking), map[string][]sessionRow{}
		for _, one := range row.Sessions {
			in[one.Repository] = append(in[one.Repository], one)
		}
		isPersonAlone := name == s.Person && row.Unread == 0 && len(shown) == 1 // the page then shows how to begin
		if len(in) == 0 && !isPersonAlone {
			in[""] = nil
		}

		for i, group := range slices.Sorted(maps.Keys(in)) {
			row.Sessions, row.isRepeat, row.ID = in[group], i > 0, "agent-"+name
			if row.isRepeat {
				row.ID = rowID(row.ID, group)
			}
			groups[group] = append(groups[group], row)
		}
	}

	for _, name := range slices.Sorted(maps.Keys(groups)) {
		slices.SortStableFunc(groups[name], func(a, b agentRow) int { return cmp.Compare(closedRank(a.Agent), closedRank(b.Agent)) })
		all = append(all, repository{name, groups[name]})
	}
	if len(groups[""]) > 0 {
		all = append(all[1:], all[0]) // the group without a name goes last
	}
	return all, more
}
