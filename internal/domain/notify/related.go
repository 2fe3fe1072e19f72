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
	if e.Series != "" {
		m.Remembered[e.Series] = now
	}
}

// noteRelated carries the group and the series of a listed entry over from last into the maps of m. It reports
// whether an entry that is due needs a notification of its own. If it needs none, it is recorded as notified.
func (m Memory) noteRelated(last Memory, e Entry, isDue bool, now int64) (isStillDue bool) {
	_, knowsGroup := last.Notified[e.Group]
	if knowsGroup {
		m.Notified[e.Group] = 0
	}
	if m.Retries[e.Key].Due != 0 {
		return isDue
	}

	previousAt, knowsSeries := m.Remembered[e.Series]
	hasAttended := knowsSeries && e.AttendedAt >= previousAt
	switch {
	case isDue && (knowsGroup || hasAttended):
		m.record(e, now)
		return false
	case !isDue && e.Series != "" && !knowsSeries: // the entry has moved to a new series
		m.Remembered[e.Series] = now
	}
	return isDue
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
