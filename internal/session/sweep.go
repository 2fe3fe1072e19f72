package session

import (
	"context"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/lib/home"
)

// sweptFile lists the process ids of the hosts that the last sweep found alive. Saving a record
// removes it.
const sweptFile = "swept"

// Sweep closes the sessions whose hosts have ended, so that they hold no retention (SES-8).
// What it cannot do at once is left to the next call.
func (r *Registry) Sweep(ctx context.Context, in *app.Inbox) {
	open := r.records(openFolder)
	if !slices.ContainsFunc(open, func(s *Record) bool { return !r.alive(s) }) {
		r.markSwept(open)
		return
	}
	limit := time.Second
	if r.server { // closing a session takes many round trips
		limit = 8 * time.Second
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	_ = r.change(ctx, func(ctx context.Context) error {
		_, err := r.closeEnded(ctx, in)
		return err
	})
}

// Swept reports whether a sweep within the last minute still holds. Each publish asks, so it
// reads no records. It overlooks zombies, reused ids and hosts in other containers for that minute.
func (r *Registry) Swept() bool {
	file, err := home.Open(r.path("", sweptFile))
	if err != nil {
		return false
	}
	defer file.Close()
	if info, err := file.Stat(); err != nil || time.Since(info.ModTime()).Abs() >= time.Minute {
		return false
	}
	ids, err := io.ReadAll(file)
	return err == nil && !slices.ContainsFunc(strings.Fields(string(ids)), func(text string) bool {
		id, _ := strconv.Atoi(text)
		return !processExists(id)
	})
}

func (r *Registry) markSwept(open []*Record) {
	if len(open) == 0 {
		return
	}
	var ids []string
	for _, s := range open {
		if s.space == namespace() {
			ids = append(ids, strconv.Itoa(s.process))
		}
	}
	_ = os.WriteFile(r.path("", sweptFile), []byte(strings.Join(ids, " ")+"\n"), 0o600) // or else the next publish sweeps again
}
