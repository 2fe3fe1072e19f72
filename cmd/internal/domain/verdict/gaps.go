package verdict

import "slices"

// Part is a part of a branch that a poll can fail to read, while it still reads the others (WATCH-5.8).
type Part uint8

// The parts.
const (
	OfChecks  Part = iota // the head's checks, and which of them are required
	OfPulls               // which pull requests there are
	OfReviews             // the remarks on a pull request, and what else its merge depends on
)

// Gap is a request that has failed, and without which a pass or a merge could wrongly look safe.
type Gap struct {
	Part  Part
	Cause error
}

// Miss records that a request for a part has failed with err, unless that is nil. It reports whether it has failed.
func (d *Details) Miss(part Part, err error) bool {
	if err != nil {
		d.Gaps = append(d.Gaps, Gap{part, err})
	}
	return err != nil
}

// Lacks reports whether any of some parts could not be read in full.
func (d *Details) Lacks(parts ...Part) bool {
	return slices.ContainsFunc(d.Gaps, func(gap Gap) bool { return slices.Contains(parts, gap.Part) })
}

// FirstGap returns the cause of the first gap, or nil if the poll is complete.
func (d *Details) FirstGap() error {
	if len(d.Gaps) == 0 {
		return nil
	}
	return d.Gaps[0].Cause
}
