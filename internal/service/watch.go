package service

import (
	"context"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/verdict"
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

// The codes of alerts.
const (
	WatchMuted   = "muted"
	WatchRefused = "refused"
	WatchSilent  = "silent"
)

// WatchAlert is what the watcher of a branch wants a person to know (WATCH-5, WATCH-9).
type WatchAlert struct {
	Code      string `json:"code,omitempty"`      // empty if an earlier release has stored it
	Confirmed int64  `json:"confirmed,omitempty"` // Unix seconds
	// Earlier releases print these. Any sandbox can write them, so this one does not (WATCH-11).
	Text string   `json:"text,omitempty"`
	Do   []string `json:"do,omitempty"`
}

// NewWatchAlert words a code and its remedy.
func NewWatchAlert(code string, u session.Upstream) WatchAlert {
	a := WatchAlert{Code: code, Text: u.Branch + " of " + u.Repo, Do: []string{"watch", "--once"}}
	switch code {
	case WatchMuted:
		a.Text += " has failed five times in one check; that check wakes nobody until it passes"
		a.Do = []string{"list", inbox.WatchQueue}
	case WatchRefused:
		a.Text += " is unreachable: access is refused"
	default:
		a.Text += " is unreachable"
	}
	return a
}

// WatchNeeds returns the alerts of the branches that are still watched. The command of one names no
// repository, or a forged alert could make the user read that one into the inbox.
func (s *Service) WatchNeeds(ctx context.Context) (needs []Need, err error) {
	states, err := s.Inbox.States(ctx, WatchAlerts)
	for _, state := range states {
		var a WatchAlert
		words := strings.Fields(strings.TrimPrefix(state.Name, WatchAlerts)) // HOST/REPO BRANCH USER
		if len(words) < 2 || json.Unmarshal(state.Data, &a) != nil || a.Text == "" || s.o.Now().Sub(time.Unix(a.Confirmed, 0)) >= WatchAlertAge {
			continue
		}
		if a.Code == "" && slices.Contains(a.Do, inbox.WatchQueue) {
			a.Code = WatchMuted
		}
		_, repo, _ := strings.Cut(words[0], "/")
		a = NewWatchAlert(a.Code, session.Upstream{Repo: repo, Branch: words[1]})
		needs = append(needs, Need{Text: a.Text, Do: a.Do, Key: state.Name})
	}
	return needs, err
}

// BranchSummary is what the watcher last saw of a branch. Its texts are not escaped.
type BranchSummary struct {
	Checks    string   `json:"checks,omitempty"` // the state of Verdict
	Failed    []string `json:"failed,omitempty"` // the names of red checks
	Pull      int      `json:"pull,omitempty"`
	PullURL   string   `json:"pull_url,omitempty"`
	PullState string   `json:"pull_state,omitempty"` // open, conflict, merged or closed
	// Verdict is that of the head. It is empty if an earlier release has stored the summary.
	Verdict verdict.Verdict `json:"verdict,omitzero"`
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
	_ = json.Unmarshal(state.Data, &summary)                                                                                // the watcher replaces what it cannot read
	if host := "https://" + strings.ToLower(u.Host) + "/"; summary.Pull != 0 && !strings.HasPrefix(summary.PullURL, host) { // WATCH-11
		summary.PullURL = host + u.Repo + "/pull/" + strconv.Itoa(summary.Pull)
	}
	return summary, err
}
