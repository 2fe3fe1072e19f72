package session

import "slices"

// maxSetAside is how many entries stay set aside. Most of the oldest are about commits that have been
// replaced long ago.
const maxSetAside = 500

// SetAside holds the ids of the entries that the user has taken out of "Needs you", the oldest first
// (SEE-7.1).
type SetAside []string

// EntryID identifies an entry about a branch for as long as its commit and its reason stay the same.
func EntryID(branchKey, commit, reason string) string { return branchKey + " " + commit + " " + reason }

// With returns the set with further entries.
func (set SetAside) With(ids []string) SetAside {
	all := append(set.Without(ids), ids...)
	return all[max(0, len(all)-maxSetAside):]
}

// Without returns the set without some entries.
func (set SetAside) Without(ids []string) SetAside {
	return slices.DeleteFunc(slices.Clone(set), func(id string) bool { return slices.Contains(ids, id) })
}
