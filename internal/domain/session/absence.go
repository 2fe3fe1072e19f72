package session

import "time"

// FolderFacts describes the folder of a closed session, as this process sees it.
type FolderFacts struct {
	Missing bool // the system reports that the folder does not exist; false after any other error
	Foreign bool // the session ran in another container or on another machine

	// MountThen is the mount point that the folder was on, or empty if an earlier release recorded
	// the session. MountNow, InHome and HasEntries describe the nearest ancestor folder that still
	// exists.
	MountThen, MountNow string
	InHome, HasEntries  bool
}

// Deleted reports whether the folder is known to be deleted, rather than merely unreachable. If the
// folder's disk is not mounted, the nearest ancestor is on another file system, and is usually
// empty (SES-8).
func (f FolderFacts) Deleted() bool {
	switch {
	case !f.Missing || f.Foreign:
		return false
	case f.MountThen == "":
		return f.InHome && f.HasEntries
	}
	return f.MountNow == f.MountThen
}

// Absence describes a name whose last session has been closed.
type Absence struct {
	For          time.Duration // the time since that session was closed
	FolderExists bool          // also true if it is unknown whether the folder exists
}

// ShouldForget reports whether a closed name should lose its subscriptions. A name keeps them while
// its folder exists. The caller also spares names with unread messages (SES-8).
func (set *KnownSessions) ShouldForget(name string, a Absence) bool {
	return !set.isNameTaken(name) && !a.FolderExists && a.For > Week
}

// InUse reports whether an open session has a name, here or in another container.
func (set *KnownSessions) InUse(name string) bool { return set.isNameTaken(name) }

// Supersedes reports whether s belongs to a later session than another closed record of the same
// name.
func (s *Session) Supersedes(earlier *Session) bool {
	return s.WorkedAt > earlier.WorkedAt || s.Folder != earlier.Folder
}

// RemovalTime returns when a closed session is removed together with its mail. goneSince is when
// its folder was first found missing, and oldestUnread is zero if there are no unread messages.
// Unread messages are reported to the user for a week before the removal, even if they arrived late
// (SES-8).
func RemovalTime(goneSince, oldestUnread time.Time) time.Time {
	removal := goneSince.Add(RetentionPeriod)
	if announced := oldestUnread.Add(Week); announced.After(removal) {
		return announced
	}
	return removal
}
