package sqlstore

import (
	"path/filepath"
	"syscall"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/platform"
	"github.com/tundish-go/tundish/domain"
)

const (
	// lowSpaceBytes is the free space below which a check warns, and an I/O error is blamed on a full disk.
	lowSpaceBytes = 1 << 20
	// hookCommitBytes is the room that a hook's commit needs in the log. A usual one writes a quarter of that.
	hookCommitBytes = 64 << 10
)

// checkRoom keeps a hook from beginning a change that it could not commit. A hook prints its mail before the commit,
// and Claude Code shows that output even if the hook then fails, so each later hook would repeat it (STO-5.23).
func (s *Store) checkRoom(op string) error {
	if s.opts.KeepLog && platform.LacksRoom(filepath.Dir(s.path), hookCommitBytes) {
		return &domain.Error{Code: domain.Full, Text: cannot(op, s.path), Err: syscall.ENOSPC, Remedy: remedyFor(domain.Full, s.path)}
	}
	return nil
}
