package records

import (
	"context"
	"maps"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// ApprovedServers returns the value of watch.hosts that the user has last approved (WATCH-3.7).
func (r *Store) ApprovedServers() map[string]string {
	if text := r.read(approvedServersFile); text != "" {
		return parseServers(text)
	}
	return earlierApprovals(r.read(realServersFile))
}

// ApproveServers replaces the result of ApprovedServers.
func (r *Store) ApproveServers(ctx context.Context, servers map[string]string) error {
	return r.edit(ctx, approvedServersFile, func(string) string { return domain.JSON(servers) })
}

// isApproval reports whether an entry of realServersFile is an approval, which release 0.3.0 stored
// there too. Its value is the address of an API, or empty. A real name is neither.
func isApproval(_, value string) bool { return value == "" || strings.Contains(value, "://") }

// earlierApprovals returns the approvals in a text of realServersFile.
func earlierApprovals(text string) map[string]string {
	entries := parseServers(text)
	maps.DeleteFunc(entries, func(server, value string) bool { return !isApproval(server, value) })
	return entries
}

// moveEarlierApprovals gives the approvals in realServersFile their own file, so that real names
// cannot replace them. The caller must hold the store's lock.
func (r *Store) moveEarlierApprovals() error {
	approved := earlierApprovals(r.read(realServersFile))
	if len(approved) == 0 || exists(r.file(approvedServersFile)) {
		return nil
	}
	return r.replace(r.file(approvedServersFile), []byte(domain.JSON(approved)))
}
