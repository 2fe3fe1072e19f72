package session

import "time"

// FolderFacts describes the folder of a closed session, as this process sees it.
type FolderFacts struct {
	Missing bool // the system reports that the folder does not exist; false after any other error

	InOtherContainer bool // the session ran in another PID namespace
	HadOtherHostName bool // it ran on another machine, or this one has been renamed since

	// MountThen is the mount point that the folder was on, or empty in a record that a release before 0.3.0 has saved.
	// The other three fields describe the nearest ancestor folder that still exists: its mount point, whether it is
	// within the user's home folder, and whether it contains anything.
	MountThen, MountNow string
	InHome, HasEntries  bool

	MountOfRecords string // the mount point that the session's record is on
}

// Deleted reports whether the folder is known to be deleted, rather than on another machine or on a
// disk that is not mounted. In the latter case, the nearest existing ancestor is on another file
// system than the folder was, and is usually empty (SES-8.8).
func (f FolderFacts) Deleted() bool {
	// Whoever sees the record sees such a folder too, so the host name, which a laptop changes with
	// its network, is not needed.
	isBesideRecords := f.InHome && f.MountNow == f.MountOfRecords
	mayBeOnOtherMachine := f.HadOtherHostName && !isBesideRecords

	switch {
	case !f.Missing || f.InOtherContainer || mayBeOnOtherMachine:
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

// ShouldForget reports whether the name of a closed session should lose its subscriptions. That is
// so if no open session uses the name, its folder no longer exists, and it was closed over a week
// ago. The caller must also keep any name that has unread messages (SES-8).
func (set *KnownSessions) ShouldForget(name string, a Absence) bool {
	return !set.isNameTaken(name) && !a.FolderExists && a.For > Week
}

// InUse reports whether an open session has a name, here or in another container.
func (set *KnownSessions) InUse(name string) bool { return set.isNameTaken(name) }

// Supersedes reports whether the closed record s replaces earlier, another closed record of the
// same name. It does if s has worked more recently, or belongs to another folder.
func (s *Session) Supersedes(earlier *Session) bool {
	return s.WorkedAt > earlier.WorkedAt || s.Folder != earlier.Folder
}

// RemovalTime returns when a closed session is removed together with its mail. That is
// [RetentionPeriod] after goneSince, when its folder was first found missing. If necessary, the
// removal is postponed until the oldest unread message is a week old, so that the user has a week
// to hear of that message. oldestUnread is zero if there are no unread messages (SES-8).
func RemovalTime(goneSince, oldestUnread time.Time) time.Time {
	removal := goneSince.Add(RetentionPeriod)
	if announced := oldestUnread.Add(Week); announced.After(removal) {
		return announced
	}
	return removal
}
