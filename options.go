package tundish

import (
	"cmp"
	"database/sql"
	"log/slog"
	"math"
	"time"

	"github.com/tundish-go/tundish/adapters/config"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Options select the inbox to open. Set at least one of Database, UserInbox and Config. A service
// usually sets Database and NoConfig.
type Options struct {
	// Database is the path of a file, or an address such as postgres://user:password@host/database.
	// It takes precedence over the database of the configuration. Open refuses an empty Database
	// unless UserInbox or Config is set, because it often comes from a variable that is not set.
	Database string
	// UserInbox lets an empty Database select the user's own inbox, which the tundish command and the
	// user's agents use.
	UserInbox bool
	// Config is the path of the configuration file, which also sets the retention limits of queues.
	// The default is the user's configuration file, if there is one.
	Config string
	// NoConfig makes Open read no configuration file, so that the user's limits and routes do not
	// apply. It needs Database, and excludes Config.
	NoConfig bool
	// ContainerOnly allows changes to a file in a folder that Docker Desktop or virtiofs shares with
	// the host. Set it only if the host never opens the database. The configuration's container_only
	// does the same.
	ContainerOnly bool

	// AppDB is your application's own SQLite database, with any driver. Set it to use
	// [Inbox.PublishSQLTx] in its transactions. Open creates the tables tundish_relay and
	// tundish_relay_inboxes there, which your migrations must leave alone. The inbox needs a separate
	// file. A message goes only to the inbox that has published it, or to one that takes its place.
	// Overview and Status count the messages that wait here, and the log warns if nobody moves them.
	//
	// tundish deletes rows from that table while your program runs. As for any concurrent writer, open
	// the database with a busy timeout and _txlock=immediate. In a single process,
	// SetMaxOpenConns(1) will do instead.
	AppDB *sql.DB

	// Retention sets the limits of the queues that it lists, in place of those in the configuration:
	//
	//	Retention: &tundish.Retention{"orders": {MaxItems: 1_000_000}}
	//
	// It is a pointer so that Options can be compared.
	Retention *Retention
	// Log receives the inbox's warnings, and is the default for its consumers and its outbox. The
	// default is [slog.Default].
	Log *slog.Logger
}

// Retention has the limits of queues, by name. A queue that is listed neither here nor in the
// configuration keeps 10,000 items.
type Retention map[string]RetentionLimits

// RetentionLimits say which old items a publish removes from its queue. A zero field means no limit.
type RetentionLimits struct {
	// MaxItems never removes an item that a worker has yet to handle. Above 10,000, it also keeps
	// dead letters for at least a week.
	MaxItems int64
	// MaxAge removes older items even if they were not handled. It is rounded up to whole seconds.
	MaxAge time.Duration
}

func (o Options) check() error {
	switch {
	case o.NoConfig && o.Config != "":
		return domain.Invalidf("set only one of them", "Options.NoConfig is set, but Config is %q", o.Config)
	case o.NoConfig && o.Database == "":
		return domain.Invalidf("name the inbox's file or server", "Options.NoConfig is set, but Database is empty")
	case o.Database == "" && o.Config == "" && !o.UserInbox:
		return domain.Invalidf("set it to a path or a PostgreSQL URL, or set Options.UserInbox to open the inbox that the tundish command uses",
			"Options.Database is empty")
	case o.Retention == nil:
		return nil
	}

	for queue, limits := range *o.Retention {
		if err := inbox.CheckQueue(queue); err != nil {
			return &domain.Error{Code: domain.Invalid, Text: "Options.Retention cannot be used", Err: err}
		}
		if limits.MaxItems < 0 || limits.MaxAge < 0 {
			return domain.Invalidf("use 0 for no limit", "the queue %q has a negative limit: %+v", queue, limits)
		}
		if limits.MaxAge > 0 && limits.MaxAge < time.Second { // probably a number of seconds, which would empty the queue
			return domain.Invalidf("use a second or more", "the queue %q has a MaxAge of %s", queue, limits.MaxAge)
		}
	}
	return nil
}

func (o Options) logger() *slog.Logger { return cmp.Or(o.Log, slog.Default()) }

// withRetention returns options with the limits of o.Retention, and with those of the configuration
// for all other queues.
func (o opener) withRetention(options app.Options, settings config.Config) app.Options {
	otherLimits, isInFile := settings.Retention, func(string) bool { return false }
	if !o.NoConfig {
		live := config.Follow(settings, o.Config, o.home)
		otherLimits, isInFile = live.Retention, live.Configured
		options.Retention, options.Configured, options.Owner = live.Retention, live.Configured, live.Owner
	}
	if o.Retention == nil {
		return options
	}

	own := map[string]*inbox.Retention{}
	for queue, limits := range *o.Retention {
		own[queue] = &inbox.Retention{MaxItems: limits.MaxItems, MaxAge: min(int64(math.Ceil(limits.MaxAge.Seconds())), inbox.MaxDuration)}
	}
	options.Retention = func(queue string) inbox.Retention {
		if limits := own[queue]; limits != nil {
			return *limits
		}
		return otherLimits(queue)
	}
	options.Configured = func(queue string) bool { return own[queue] != nil || isInFile(queue) }
	// The program owns these limits. If the file did, a command that reads it would drop them (RET-5).
	options.Owner = nil
	return options
}
