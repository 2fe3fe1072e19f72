package notify

import "slices"

// record notes in the maps of m that the user knows of an entry.
func (m Memory) record(e Entry, now int64) {
	m.Notified[e.Key] = e.Sent
	if e.Once || e.Flickers {
		m.Remembered[e.Key] = now
	}
	if e.Group != "" {
		m.Notified[e.Group] = 0
	}
	if e.Agent != "" && e.ToldSince == 0 {
		m.Remembered[callKey(e.Agent)] = now
	}
}

// callKey returns the key under which Memory.Remembered has the time at which the user was last called to an agent.
func callKey(agent string) string { return "called to " + agent }

// renewCallSeconds is how often that time is renewed during a dialog. Each change of the memory writes a file.
const renewCallSeconds = 10

// noteRelated carries the group and the call of a listed entry over from last into the maps of m. It reports
// whether an entry that is due needs a notification of its own. If it needs none, it is recorded as notified.
func (m Memory) noteRelated(last Memory, e Entry, isDue bool, now int64) (isStillDue bool) {
	_, knowsGroup := last.Notified[e.Group]
	if knowsGroup {
		m.Notified[e.Group] = 0
	}
	if e.HoldsAgent && now-m.Remembered[callKey(e.Agent)] >= renewCallSeconds {
		m.Remembered[callKey(e.Agent)] = now
	}
	if isDue && knowsGroup && m.Retries[e.Key].Due == 0 {
		m.record(e, now)
		return false
	}
	return isDue
}

// isCovered reports whether an entry is a plain stop of which another notification tells, an earlier one or one
// of those that are due. If so, it is recorded as notified.
func (m Memory) isCovered(e Entry, due []Entry, now int64) bool {
	if e.ToldSince == 0 || m.Retries[e.Key].Due != 0 {
		return false
	}
	callsNow := slices.ContainsFunc(due, func(other Entry) bool { return other.Agent == e.Agent && other.ToldSince == 0 })
	if !callsNow && m.Remembered[callKey(e.Agent)] < e.ToldSince {
		return false
	}
	m.record(e, now)
	return true
}

// byGroup returns a list for each group of entries, and for each entry without a group.
func byGroup(entries []Entry) (groups [][]Entry) {
	for _, e := range entries {
		if i := slices.IndexFunc(groups, func(group []Entry) bool { return e.Group != "" && group[0].Group == e.Group }); i >= 0 {
			groups[i] = append(groups[i], e)
		} else {
			groups = append(groups, []Entry{e})
		}
	}
	return groups
}
