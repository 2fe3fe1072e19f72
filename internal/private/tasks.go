package private

import (
	"context"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/tasks"
)

// TaskFiles is the part of [Inbox] that keeps the queues of files. Such a queue and its subscription have one name.
type TaskFiles interface {
	// TaskOwners returns the owners of all such queues, by name.
	TaskOwners(ctx context.Context) (map[string]tasks.Owner, error)
	// TaskQueue reads what is stored under a name, on one snapshot.
	TaskQueue(ctx context.Context, name string) (tasks.Queue, error)
	// SyncTasks makes a queue match its file in one transaction, and returns what it has done (TASK-3.3).
	SyncTasks(ctx context.Context, sync TaskSync) (tasks.Plan, error)
}

// TaskSync is the request of SyncTasks.
type TaskSync struct {
	Rules      inbox.Rules // they name the queue, and are stored if its subscription is missing
	Subscriber string
	Owner      tasks.Owner
	Version    int64 // of the owner that the caller has checked; after a change, the error is app.ErrStateChanged
	List       tasks.List
	Path       string // the file, as its jobs name it
}
