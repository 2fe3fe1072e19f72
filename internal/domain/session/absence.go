package session

import "time"

// FolderFacts describe the place of a closed session's folder, as this process sees it.
type FolderFacts struct {
	Missing bool // the system says that there is no such folder; false after any other error
	Foreign bool // the session ran in another container or on another machine

	// MountThen is the mount point that the folder was on; empty if an earlier release has
	// recorded the session. The other fields are about the nearest folder above that exists.
	MountThen, MountNow string
	InHome, HasEntries  bool
}

// Deleted reports whether the folder is known to be deleted, and not just out of sight. If its disk
// is not mounted, the folder above is on another file system, and is mostly empty (SES-8).
func (f FolderFacts) Deleted() bool {
	switch {
	case !f.Missing || f.Foreign:
		return false
	case f.MountThen == "":
		return f.InHome && f.HasEntries
	}
	return f.MountNow == f.MountThen
}

// Absence describes a name that was closed.
type Absence struct {
	For          time.Duration
	FolderExists bool // or it may, as it is not known to be deleted
}

// ShouldForget reports whether a name loses its subscriptions, unless it has unread messages. It keeps
// them while its folder exists (SES-8).
func (d *SessionSet) ShouldForget(name string, a Absence) bool {
	return !d.isNameTaken(name) && !a.FolderExists && a.For > Week
}

// InUse reports whether an open session has a name, here or in another container.
func (d *SessionSet) InUse(name string) bool { return d.isNameTaken(name) }

// Supersedes reports whether a closed record is of a later session than another of the same name.
func (s *Session) Supersedes(earlier *Session) bool {
	return s.WorkedAt > earlier.WorkedAt || s.Folder != earlier.Folder
}

// RemovalTime returns when a session is removed with its mail. goneSince is when its folder was
// first missed, and oldestUnread is zero without unread messages. Those are announced for a week,
// also if they came late (SES-8).
func RemovalTime(goneSince, oldestUnread time.Time) time.Time {
	removal := goneSince.Add(RetentionPeriod)
	if announced := oldestUnread.Add(Week); announced.After(removal) {
		return announced
	}
	return removal
}
