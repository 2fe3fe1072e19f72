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

// Options specifies which inbox to open. Set at least one of Database, UserInbox and Config. A service usually sets
// Database and NoConfig.
type Options struct {
	// Database is a file path or a URL such as postgres://user:password@host/database. It takes precedence over the
	// database in the configuration. Open rejects an empty Database unless UserInbox or Config is set, because an empty
	// value often comes from an unset variable.
	Database string
	// UserInbox lets an empty Database select the user's own inbox, which the tundish command and the
	// user's agents use.
	UserInbox bool
	// Config is the path of the configuration file, which also sets the retention limits of queues.
	// The default is the user's configuration file, if there is one.
	Config string
	// NoConfig prevents Open from reading a configuration file, so that the user's limits and routes do not apply. It
	// requires Database and cannot be combined with Config.
	NoConfig bool
	// ContainerOnly allows writes to a database file in a directory that Docker Desktop or virtiofs shares with the
	// host. Set it only if the host never opens the database. It is equivalent to the container_only setting.
	ContainerOnly bool

	// AppDB is your application's own SQLite database, opened with any driver. Set it to use [Inbox.PublishSQLTx] in
	// its transactions. Open creates the tables tundish_relay and tundish_relay_inboxes in it; your migrations must not
	// modify them. The inbox needs a separate file. If several inboxes share an AppDB, each message goes only to the
	// inbox through which it was published, or to that inbox's replacement. Overview and Status count the messages
	// waiting in AppDB, and a warning is logged if nothing is moving them.
	//
	// tundish deletes rows from tundish_relay while your program runs. As with any concurrent writer, open the database
	// with a busy timeout and _txlock=immediate. In a single process, SetMaxOpenConns(1) also works.
	AppDB *sql.DB

	// Retention sets the limits of the queues it lists, overriding the configuration:
	//
	//	Retention: &tundish.Retention{"orders": {MaxItems: 1_000_000}}
	//
	// It is a pointer so that Options can be compared.
	Retention *Retention
	// Log receives the inbox's warnings, and is the default logger for its consumers and its outbox. The default is
	// [slog.Default].
	Log *slog.Logger
}

// Retention maps queue names to their limits. A queue that appears neither here nor in the configuration keeps 10,000
// items.
type Retention map[string]RetentionLimits

// RetentionLimits determines which old items are removed when a message is published to a queue. A zero field means no
// limit.
type RetentionLimits struct {
	// MaxItems limits the number of items, but never removes one that a worker still has to handle. A value above
	// 10,000 also keeps dead letters for at least a week.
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
