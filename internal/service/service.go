// Package service has the use cases that the command line, MCP, RPC, the web page and
// webhooks share. It joins the inbox with the sessions of this machine. Results carry
// their notes, which are not escaped. For everything else, front ends call the inbox.
package service

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/session"
	"github.com/tundish-go/tundish/ports/storage"
)

// Mode says what kind of process uses a Service.
type Mode uint8

const (
	// Command does one thing at a time. When it waits, the database need not exist yet, and
	// may be deleted and created again (WAIT-2).
	Command Mode = iota
	// Waker is a Command that waits for one session. There may be many, so it sleeps only until
	// the first write, and polls a busy database. It outlasts all errors that can pass, because
	// nobody starts it again while the session is idle.
	Waker
	// Server answers concurrent calls. Its notes name arguments, and not flags.
	Server
)

// Options are the arguments of Open.
type Options struct {
	Mode     Mode
	Database string // a path, or the address of a server
	Sessions *session.Registry
	Program  string // begins the commands in notes, such as "tundish --db /srv/t.db"

	Open   func(context.Context) (Store, error)
	Exists func(context.Context) (bool, error) // reports whether the database was created
	Inbox  func(storage.Store) (*app.Inbox, error)
	Now    func() time.Time
	Note   func(format string, args ...any) // tells a person what happens during a wait
}

// Service is an open database with its sessions.
type Service struct {
	Inbox    *app.Inbox
	Sessions *session.Registry

	options      Options
	db           *database
	hasConnected atomic.Bool // the database has answered, so an outage is no wrong address

	summaries summaryCache

	mu            sync.Mutex
	sweptAt       time.Time
	checkedQueues map[string]bool     // queues whose names were checked for typos
	notedErrors   map[[2]string]int64 // by subscription and subscriber: unreported errors that had a note
}

// Open opens the store. It creates no database.
func Open(ctx context.Context, o Options) (*Service, error) {
	db := &database{options: o, isServer: address.Is(o.Database)}
	if _, err := db.openCurrent(ctx); err != nil {
		return nil, err
	}
	in, err := o.Inbox(db)
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return &Service{Inbox: in, Sessions: o.Sessions, options: o, db: db, checkedQueues: map[string]bool{}, notedErrors: map[[2]string]int64{}}, nil
}

// Store returns the open store. Its Leave ends the Service.
func (s *Service) Store() Store { return s.db }

// IsDatabaseAbsent reports whether it is certain that there is no database yet.
func (s *Service) IsDatabaseAbsent(ctx context.Context) bool {
	there, err := s.options.Exists(ctx)
	return err == nil && !there
}

// flagName returns the name of a flag or argument as the caller writes it.
func (s *Service) flagName(name string) string {
	if s.options.Mode == Server {
		return name
	}
	return "--" + name
}
