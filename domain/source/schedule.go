package source

import "slices"

// Schedule holds the runs of all entries in one version of sources.yml, in order. This lets a hook determine from the
// file's digest and the schedule that nothing is due, without parsing the file.
type Schedule struct {
	FileDigest string
	Runs       []Runs
}

// Follow returns the schedule for a new version of the file. A new or edited entry starts over and is due immediately.
// It keeps only the details of its last run, which may still be in progress.
func (all Schedule) Follow(fileDigest string, entries []Source) Schedule {
	next := Schedule{FileDigest: fileDigest}
	for _, s := range entries {
		r := all.Of(s.Name)
		if digest := s.Digest(); r.Digest != digest {
			r = Runs{Name: s.Name, To: s.To, Digest: digest, Began: r.Began, BeganAwake: r.BeganAwake, IsRunning: r.IsRunning}
		}
		r.CutLine = s.CutLine
		next.Runs = append(next.Runs, r)
	}
	return next
}

// Of returns the runs of a source, or the zero value if the schedule does not contain it.
func (all Schedule) Of(name string) Runs {
	if i := slices.IndexFunc(all.Runs, func(r Runs) bool { return r.Name == name }); i >= 0 {
		return all.Runs[i]
	}
	return Runs{}
}

// With returns the schedule with new runs for one of its sources. It never adds a source.
func (all Schedule) With(runs Runs) Schedule {
	all.Runs = slices.Clone(all.Runs)
	for i, r := range all.Runs {
		if r.Name == runs.Name {
			all.Runs[i] = runs
		}
	}
	return all
}
