package inboxcmd

import (
	"context"
	"fmt"
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// maxJobRows is how many subscriptions status counts the jobs of, unless --all is given.
const maxJobRows = 20

// readJobsSection returns a row of counts for each subscription that leases (JOB-5.4).
func readJobsSection(ctx context.Context, env *cli.Env, s *service.Service, status service.Status, all bool) (cli.Section, error) {
	subs, foot := service.JobSubscriptions(status.Overview), ""
	if !all && len(subs) > maxJobRows {
		subs, foot = subs[:maxJobRows], fmt.Sprintf("  %d subscriptions have jobs; --all counts those of each\n", len(subs))
	}
	rows, err := s.ProgressOf(ctx, subs)
	if err != nil {
		return cli.Section{}, err
	}

	section := env.TableSection(progressTable(rows, status.Bounds))
	section.Foot = foot
	return section, nil
}

func progressTable(all []service.Progress, bounds service.Bounds) cli.Table {
	t := cli.Table{Head: []string{"JOBS OF", "QUEUE", "DONE", "RUNNING", "WAITING", "RETRYING", "DEAD", "OLDEST"}, Prose: []int{1}}
	if slices.ContainsFunc(all, func(p service.Progress) bool { return p.Remark() != "" }) {
		t.Head = append(t.Head, "NOTE")
	}
	for _, p := range all {
		row := []string{p.Subscription, domain.Escape(p.Queue)}
		for _, part := range p.PartsWithRetries() {
			row = append(row, part.Figure())
		}

		oldest := ""
		if p.UnfinishedAge > 0 {
			oldest = bounds.OfSubscription(p.Subscription).Qualify(humanize.Short(p.UnfinishedAge))
		}
		t.Rows = append(t.Rows, append(row, oldest, p.Remark())[:len(t.Head)])
	}
	return t
}
