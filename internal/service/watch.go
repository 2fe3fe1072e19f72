package service

import (
	"context"
	"encoding/json"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/session"
)

const (
	// WatchBranches begins the names of the states that hold a BranchSummary.
	WatchBranches = "watch/branch/"
	// WatchAlerts begins the names of the states that hold a WatchAlert.
	WatchAlerts = "watch/alert/"
	// WatchAlertAge is how long an alert is shown after a watcher last confirmed it.
	WatchAlertAge = time.Hour
)

// WatchAlert is what the watcher of a branch wants a person to know (WATCH-5, WATCH-9).
type WatchAlert struct {
	Text      string   `json:"text,omitempty"`
	Do        []string `json:"do,omitempty"`
	Confirmed int64    `json:"confirmed,omitempty"` // Unix seconds
}

// WatchNeeds returns the alerts of the branches that are still watched.
func (s *Service) WatchNeeds(ctx context.Context) (needs []Need, err error) {
	states, err := s.Inbox.States(ctx, WatchAlerts)
	for _, state := range states {
		var a WatchAlert
		if json.Unmarshal(state.Data, &a) == nil && a.Text != "" && s.o.Now().Sub(time.Unix(a.Confirmed, 0)) < WatchAlertAge {
			needs = append(needs, Need{Text: a.Text, Do: a.Do})
		}
	}
	return needs, err
}

// BranchSummary is what the watcher last saw of a branch. Its texts are not escaped.
type BranchSummary struct {
	Checks    string   `json:"checks,omitempty"` // failed, pending or passed; empty without checks
	Failed    []string `json:"failed,omitempty"` // the names of red checks
	Pull      int      `json:"pull,omitempty"`
	PullURL   string   `json:"pull_url,omitempty"`
	PullState string   `json:"pull_state,omitempty"` // open, conflict, merged or closed
}

// WatchName identifies a branch in the names of states. The name of a repository has no case.
func WatchName(u session.Upstream) string {
	return domain.Escape(strings.ToLower(u.Host+"/"+u.Repo) + " " + u.Branch)
}

// Branch returns the summary of a branch, which is empty if nobody has watched it.
func (s *Service) Branch(ctx context.Context, u session.Upstream) (summary BranchSummary, err error) {
	state, err := s.Inbox.State(ctx, WatchBranches+WatchName(u))
	if err == nil && state.Version == 0 && u.Host != "github.com" { // it may be an alias of ssh
		u.Host = "github.com"
		return s.Branch(ctx, u)
	}
	_ = json.Unmarshal(state.Data, &summary) // the watcher replaces what it cannot read
	return summary, err
}
