package group

import "context"

// maxSkips is the most shared transactions that do without Shortcut after it has failed. Their number
// doubles with each failure in a row.
const maxSkips = 64

func (g *Group[T]) hasShortcut() bool { return g.Shortcut != nil && g.ShortcutIsOpen() }

// commitOrShortcut is Commit for the leader of a shared transaction. It returns errQueueAgain if it has
// tried Shortcut in vain. Queued calls can be withdrawn while the next leader waits for the lock, which
// those that were taken cannot.
func (g *Group[T]) commitOrShortcut(ctx context.Context, take func() []T) (rolledBack bool, err error) {
	if g.skips > 0 || !g.hasShortcut() {
		g.skips = max(0, g.skips-1)
		return g.Commit(ctx, take)
	}
	requests := take()
	if len(requests) == 0 {
		return false, nil
	}
	if stored, err := g.Shortcut(ctx, requests); stored || err != nil {
		g.penalty = 0
		return false, err
	}
	g.skips, g.penalty = 1+g.penalty, min(2*g.penalty+1, maxSkips)
	return false, errQueueAgain
}
