package inboxcmd

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/session/polling"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forges"
)

type watchFlags struct {
	once, sessions bool
	repo, branch   string
	record         string
}

// Watch returns the command tundish watch.
func Watch(env *cli.Env) *cobra.Command {
	var f watchFlags
	cmd := &cobra.Command{
		Use:   "watch [--once [--record FILE]] [--repo OWNER/NAME --branch BRANCH]",
		Short: "Poll Git servers for failed builds, reviews and conflicts",
		Long: `Poll GitHub, and the GitLab and Gitea servers in watch.hosts, every 30 seconds.
The command watches the current branch, any branches pushed from this directory
since yesterday, and your sessions' branches and open pull requests.

Failed builds, reviews, comments, conflicts and merges are published to the
queue github-watch, and each item's id and first line are printed. On a
terminal, --once also shows each branch's verdict, who is notified of it, and
which runs were ignored.

Access is read-only and uses your gh, glab or tea login, or a token such as
GH_TOKEN. After you run "tundish init --watch", your sessions start this command
in the background automatically. See "tundish docs ci".`,
		Example: `  tundish watch
  tundish watch --once --repo me/app --branch fix/login
  tundish watch --once --repo gitlab.com/group/team/app --branch main`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				const remedy = "watch polls builds; to print a subscription's items as they arrive, run tundish follow NAME --as WHO"
				return cli.Usage(remedy, "unexpected argument %q", domain.Shorten(args[0]))
			}
			return cli.Operands()(cmd, args)
		},
		RunE: func(cmd *cobra.Command, _ []string) error {
			configuration, _, err := env.Configuration()
			if err != nil {
				return err
			}
			scope, err := f.scope(cmd, configuration.Watch.Hosts)
			if err != nil {
				return err
			}
			if cmd.Flags().Changed("record") && (!f.once || f.record == "") {
				return cli.Usage("write --once --record FILE", "--record needs --once and the name of a file")
			}
			ctx, stop := cli.UntilSignal(cmd.Context())
			defer stop()
			if f.sessions {
				if err := env.CheckServersApproved(); err != nil {
					return err
				}
			}
			if f.sessions && !f.once { // with --once, it is the look that status and the page start
				return f.runForSessions(ctx, env, scope)
			}
			return cli.ExitBySignal(env.WithService(ctx, service.Server, func(s *service.Service) error { return f.run(ctx, env, s, scope) }))
		},
	}
	cmd.Flags().BoolVar(&f.once, "once", false, "poll once, and exit with 1 on failure")
	cmd.Flags().StringVar(&f.record, "record", "", "with --once: record the poll in a new `FILE` for a bug report, without publishing anything")
	cmd.Flags().StringVar(&f.repo, "repo", "", "watch a single branch of the repository `[SERVER/]OWNER/NAME`; with SERVER, OWNER can include subgroups")
	cmd.Flags().StringVar(&f.branch, "branch", "", "with --repo: the `BRANCH` to watch, as it is named on the server")
	cmd.Flags().BoolVar(&f.sessions, "sessions", false, "watch silently for the open sessions, until the checks of their last pushes have finished")
	cmd.Flags().Lookup("sessions").Hidden = true
	return cmd
}

// runForSessions runs watch --sessions, the background poller that hooks start for the open
// sessions.
func (f *watchFlags) runForSessions(ctx context.Context, env *cli.Env, scope builds.Scope) error {
	return env.WithService(ctx, service.Server, func(s *service.Service) error {
		keeper := s.Sessions.NewKeeper(env.Launch(env.FollowNotifications()), session.PartPoller)
		return s.Sessions.Poll(ctx, polling.Job{
			Tend:  func(ctx context.Context) { keeper.Tend(ctx, nil) },
			Inbox: s.Inbox, IsInboxDeleted: s.IsDatabaseAbsent,
			Run: func(ctx context.Context) error { return f.run(ctx, env, s, scope) },
		})
	})
}

func (f *watchFlags) run(ctx context.Context, env *cli.Env, s *service.Service, scope builds.Scope) error {
	watch := builds.Watch{
		Builds: s.Builds, Scope: scope, Once: f.once, IsLook: f.once && f.sessions, User: cli.Person(""), ReadSettings: watchSettings(env),
		Process:    builds.Process{Version: env.Version, Getenv: env.Getenv, Lookup: env.Lookup, Now: env.Clock.Now, Note: env.Note},
		RoundEnded: func() {},
		Published: func(id int64, text string) {
			line, _, _ := strings.Cut(text, "\n")
			env.Print("%d %s\n", id, domain.Escape(line))
			_ = env.Flush() // polling goes on even if nobody reads this
		},
	}

	if f.sessions { // any output of the background poller is reported as its failure
		watch.Note, watch.Published = func(string, ...any) {}, func(int64, string) {}
	}
	if !f.sessions && !f.once && !env.IsInAgent() { // without a session, nothing else starts the notifier
		watch.RoundEnded = func() {
			if env.Notifications().Command != nil {
				s.Sessions.StartNotifier(ctx, env.Launch(env.Notifications))
			}
		}
	}

	if (!f.sessions || f.once) && f.repo == "" && f.record == "" {
		// After a shutdown, nothing has closed the sessions whose hosts have ended, and until then
		// their pushes are not polled (WATCH-14.9).
		s.Sessions.Sweep(ctx, s.Inbox)
	}

	if f.record != "" {
		return recordWatch(ctx, env, watch, f.record)
	}
	return explainWatch(ctx, env, watch)
}

// watchSettings returns a function that rereads the poller's settings on each call, because nobody
// restarts a background poller after editing the configuration. While the file is invalid, the last
// valid settings stay in effect; other commands report the error. watch.hosts keeps its first
// value, so that deleting the file cannot cause a token to be sent to another server.
func watchSettings(env *cli.Env) func() builds.Settings {
	last, _, _ := env.Configuration()
	return func() builds.Settings {
		if now, _, err := env.WithFlags(env.GlobalFlags()).Configuration(); err == nil {
			now.Watch.Hosts = last.Watch.Hosts
			last = now
		}
		return builds.Settings{
			Every: cmp.Or(last.Watch.Every, 30*time.Second), Trust: last.Watch.Trust, Servers: last.Watch.Hosts, KeepAwake: last.Watch.AwakeLimit(),
		}
	}
}

// scope returns which branches to poll.
func (f *watchFlags) scope(cmd *cobra.Command, listed forges.Servers) (builds.Scope, error) {
	switch {
	case cmd.Flags().Changed("repo") || cmd.Flags().Changed("branch"):
		only, err := f.namedBranch(listed)
		return builds.Scope{Only: []session.Upstream{only}}, err
	case f.sessions:
		return builds.Scope{}, nil
	}
	return builds.Scope{Folder: ".", PushedSince: time.Now().Add(-24 * time.Hour)}, nil
}

// namedBranch parses --repo and --branch.
func (f *watchFlags) namedBranch(listed forges.Servers) (session.Upstream, error) {
	u := session.Upstream{Server: "github.com", Repo: strings.TrimSuffix(strings.TrimSuffix(strings.TrimPrefix(f.repo, "https://"), "/"), ".git"), Branch: f.branch}
	if server, repo, _ := strings.Cut(u.Repo, "/"); strings.Contains(repo, "/") {
		u.Server, u.Repo = strings.ToLower(server), repo
	}
	server := listed.Server(u.Server)
	server.HasSubgroups = server.HasSubgroups || !listed.Watches(u.Server) // its kind is unknown, and the poller says what to do
	isPath := server.CanHave(u.Repo)
	isLabel := domain.Plain(f.repo) && len(f.repo) <= domain.MaxLabelBytes
	hasURLSyntax := strings.ContainsAny(u.Server+u.Repo, `:@?#%\ `)

	switch {
	case f.repo == "" || f.branch == "":
		return u, cli.Usage("give both, or neither to watch the branch of this folder", "--repo and --branch go together")
	case !isPath || !isLabel || hasURLSyntax:
		return u, cli.Usage("write OWNER/NAME or HOST/OWNER/NAME", "--repo %q is not a repository", domain.Shorten(f.repo[strings.LastIndex(f.repo, "@")+1:]))
	case strings.ContainsAny(f.branch, `~^:?*[\ `) || strings.Contains(f.branch, ".."):
		return u, cli.Usage("name one branch, such as fix/login", "--branch %q is not the name of a branch", domain.Shorten(f.branch))
	}
	return u, domain.CheckLabel("branch", f.branch)
}
