package service

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/domain/ci"
	"github.com/tundish-go/tundish/internal/recipes"
	"github.com/tundish-go/tundish/internal/session"
	"github.com/tundish-go/tundish/internal/session/git"
)

// WatchRequests begins the names of the states that hold a ci.Request.
const WatchRequests = "watch/request/"

// RequestName names the one request of a session for a branch. A name of its own outlasts a resume.
func RequestName(s *session.Record, u session.Upstream) string {
	who := s.Name
	if !s.Named() {
		who += "@" + s.Key
	}
	return WatchRequests + who + " " + WatchName(u)
}

// AskCI asks the poller for the result of the commit that is checked out in a folder, or in the
// session's if that is empty. It returns what to tell the agent (WATCH-10).
func (s *Service) AskCI(ctx context.Context, caller session.Caller, folder string) (string, error) {
	asker, err := s.asker(caller)
	if err != nil {
		return "", err
	}
	if folder == "" {
		folder = asker.Folder
	}
	push, logged, err := git.PushOfHead(ctx, folder)
	if err != nil {
		return "", err
	}
	request := domain.JSON(ci.Request{Branch: ci.Branch(push.Upstream), Commit: push.Commit, Asked: s.o.Now().Unix()})
	for err = app.ErrStateChanged; errors.Is(err, app.ErrStateChanged); {
		old, failed := s.Inbox.State(ctx, RequestName(asker, push.Upstream))
		if failed != nil {
			return "", failed
		}
		_, err = s.Inbox.CommitState(ctx, app.StateChange{
			Name: old.Name, Version: old.Version, Keep: 7 * 24 * time.Hour, Data: func([]int64) ([]byte, error) { return []byte(request), nil },
		})
	}
	if err != nil {
		return "", err
	}
	text := fmt.Sprintf("You will get mail when the checks on %s at %.7s have finished. ", domain.Escape(push.Branch), push.Commit)
	if !logged {
		return text + "Git has logged no push of that commit: push it if you have not, then end your turn.", nil
	}
	return text + "End your turn now, and do not poll.", nil
}

// asker returns the session of a caller, unless no answer would reach it.
func (s *Service) asker(caller session.Caller) (*session.Record, error) {
	refuse := func(why, remedy string) (*session.Record, error) {
		return nil, &domain.Error{Code: domain.NotFound, Text: why, Remedy: remedy + "follow the checks with gh pr checks --watch"}
	}
	var asker *session.Record
	if caller.Key != "" {
		asker = s.Sessions.Records.ByKey(caller.Key)
	}
	switch {
	case asker == nil || asker.Name == "" || asker.Headless || asker.Script:
		return refuse("this is no agent's session that mail can wake", "")
	case !slices.Contains(asker.Recipes, recipes.Watch):
		return refuse("this session gets no mail from GitHub", "ask the user to run "+s.o.Program+" init --github; until then, ")
	case s.Sessions.Poller() == 0 && s.Sessions.PollerError() != "":
		return refuse("tundish watch does not run: "+s.Sessions.PollerError(), "ask the user to run "+s.o.Program+" doctor; until then, ")
	}
	return asker, nil
}
