package agent

import "slices"

// Plans is Plan for the host's file, and for the other files that wake idle sessions.
// Those are changed if they exist, or if Wake was called. After WakeOff they are taken back.
func Plans(h Host, p Place, words []string) ([]*Change, error) {
	c, err := Plan(h, p, words)
	changes := []*Change{c}
	// Without tundish's own script, a setting beside it is the user's.
	if err == nil && h.wakeOff && len(h.wakeFiles) > 0 && h.wakeFiles[0].inPlace(p) {
		return h.undoWakeFiles(p, changes)
	}
	for _, other := range h.wakeFiles {
		if err != nil {
			return nil, err
		}
		if h.wake != nil {
			other = other.Wake(h.wake)
		} else if !other.inPlace(p) {
			continue
		}
		c, err = Plan(other, p, words)
		changes = append(changes, c)
	}
	return changes, err
}

// Undos is Undo for the host's file, for all files that wake idle sessions, and for what
// Allow has added. The change of the host's file comes first.
func Undos(h Host, p Place) ([]*Change, error) {
	changes, err := h.Disallow(p, nil)
	if err != nil {
		return nil, err
	}
	var first *Change
	if i := slices.IndexFunc(changes, func(c *Change) bool { return c.Path == h.Path(p) }); i >= 0 {
		first = changes[i]
		changes = slices.Delete(changes, i, i+1)
	}
	c, err := undo(h, p, first)
	if err != nil {
		return nil, err
	}
	return h.undoWakeFiles(p, slices.Insert(changes, 0, c))
}

// undoWakeFiles adds to changes those that take back the other files that wake idle sessions.
func (h Host) undoWakeFiles(p Place, changes []*Change) ([]*Change, error) {
	for _, other := range slices.Backward(h.wakeFiles) {
		if other.inPlace(p) {
			c, err := Undo(other, p)
			if err != nil {
				return nil, err
			}
			changes = append(changes, c)
		}
	}
	return changes, nil
}
