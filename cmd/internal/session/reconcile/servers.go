package reconcile

import (
	"context"
	"slices"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/recipes"
	"github.com/tundish-go/tundish/domain/inbox"
)

// subscriptionFor returns a user's branch subscription as the inbox stores it.
func subscriptionFor(ctx context.Context, in *app.Internal, user string, wanted rules.BranchSubscription, recipe recipes.Recipe) (inbox.Subscription, error) {
	if server := wanted.NewsServer(); server != "" {
		delivered, err := deliveredWithoutServer(ctx, in, user, wanted)
		if err != nil {
			return inbox.Subscription{}, err
		}
		recipe = recipe.ForServer(server, delivered)
	}
	selects := inbox.DefaultRules(recipe.Queue)
	selects.Filter, selects.Template = recipe.ForBranch(wanted.Repo, wanted.Branch).Filter, recipe.TemplateFor(false)
	return wanted.Stored(user, selects), nil
}

// deliveredWithoutServer returns the id up to which a subscription that was stored before 0.3.0 has delivered a
// branch's news. The subscription for an Enterprise server has another name, and would otherwise deliver that news
// again (SES-9.15).
func deliveredWithoutServer(ctx context.Context, in *app.Internal, user string, wanted rules.BranchSubscription) (int64, error) {
	name := wanted.NameWithoutServer(user)
	if name == wanted.Name(user) {
		return 0, nil
	}
	earlier, _, err := in.Subscription(ctx, name)
	return earlier.Scan, err
}

// FollowRealServers moves sessions to the subscriptions for the real names of their servers (SES-9.20). It
// first reconciles the records in memory, and takes no lock if no binding would change. It does not
// even do that for a user whose remotes have all been on github.com.
func (r *Reconciler) FollowRealServers(ctx context.Context, in *app.Internal) error {
	if len(r.Records.RealServers()) == 0 {
		return nil
	}
	set := rules.KnownSessions{Open: r.Records.Sessions()}
	if !slices.ContainsFunc(set.Open, (*rules.Session).Polled) || len(set.Reconcile(r.Records.User()).Bind) == 0 {
		return nil
	}
	return r.Run(ctx, in, func(context.Context, *rules.KnownSessions) (*rules.Session, error) { return nil, nil })
}
