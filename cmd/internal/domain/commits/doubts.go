package commits

import (
	"cmp"
	"maps"
	"slices"
)

// Doubt is a file that git add --all would commit, but that the runner holds back, and asks the agent about (WORK-8.18).
type Doubt struct {
	Path       string
	Kind       DoubtKind
	Origin     string // the ignored path from which it has moved, or whose bytes or name it has; empty for none
	IsCopy     bool   // it is a lookalike by its bytes, and not by its name
	WasIgnored bool   // when the job began or after an answer, so that no further answer brings it into git
}

// DoubtKind says why a file is in doubt. The zero value stands for a file that is not.
type DoubtKind uint8

// The values of DoubtKind.
const (
	Staged    DoubtKind = iota + 1 // git ignores it, but it was staged
	Uncovered                      // git ignored it, and no longer does
	Lookalike                      // it has the bytes of an ignored file, or is new and has the name of one that has vanished
)

// doubtAbout decides which kind of doubt there is about a file. Only that about a lookalike ends with an answer.
func (b Baseline) doubtAbout(change Change) Doubt {
	_, isSkipped := b.skipped[change.Path]
	_, wasLookalike := b.lookalikes[change.MovedFrom]
	hasLeftIgnoredPath := change.MovedFrom != "" && !wasLookalike
	hasIgnoredPath := b.ignored[change.Path] || IsWithin(change.Path, b.ignored) && !change.WasTracked
	resemblance := b.resemblanceOf(change)
	mayBeLookalike := change.IsNew() || wasLookalike || resemblance.IsCopy && !change.IsDeleted

	doubt := Doubt{Path: change.Path, Origin: change.MovedFrom, WasIgnored: hasLeftIgnoredPath || hasIgnoredPath}
	switch {
	case change.IsUsers || isSkipped:
	case change.IsIgnored:
		doubt.Kind = Staged
	case doubt.WasIgnored:
		doubt.Kind = Uncovered
	case mayBeLookalike && resemblance.Origin != "" && !b.answered[change.Path]:
		doubt.Kind, doubt.Origin, doubt.IsCopy = Lookalike, resemblance.Origin, resemblance.IsCopy
	}
	return doubt
}

// resemblanceOf returns a doubt whose Origin and IsCopy say which ignored file a change resembles, if any. What the
// runner has seen earlier comes first, because the job may have moved or edited the file since.
func (b Baseline) resemblanceOf(change Change) Doubt {
	present := Doubt{Origin: cmp.Or(change.CopyOf, change.NamesakeOf), IsCopy: change.CopyOf != ""}
	return cmp.Or(b.lookalikes[change.MovedFrom], b.lookalikes[change.Path], present)
}

// Doubts returns those about the files in the folder, in the order of their paths. earlier is its last result for the
// job, which has the ignored files that the runner has unstaged since.
func (b Baseline) Doubts(now Status, earlier []Doubt) []Doubt {
	byPath, ignored := map[string]Doubt{}, SetOf(now.Ignored)
	for _, doubt := range earlier {
		if doubt.Kind == Staged && IsWithin(doubt.Path, ignored) {
			byPath[doubt.Path] = doubt
		}
	}
	for _, change := range now.Changes {
		if doubt := b.doubtAbout(change); doubt.Kind != 0 && !change.IsDeleted {
			byPath[doubt.Path] = doubt
		}
	}
	return slices.SortedFunc(maps.Values(byPath), func(a, b Doubt) int { return cmp.Compare(a.Path, b.Path) })
}

// Questions returns the doubts that the agent has not answered, and that no earlier job has left.
func (b Baseline) Questions(doubts []Doubt) []Doubt {
	return slices.DeleteFunc(slices.Clone(doubts), func(doubt Doubt) bool { return b.answered[doubt.Path] || b.inherited[doubt.Path] })
}

// Answered returns the baseline after an attempt that was asked about some files has run to its end.
func (b Baseline) Answered(asked []Doubt) Baseline {
	b.answered = SetOf(slices.AppendSeq(PathsIn(asked), maps.Keys(b.answered)))
	return b
}

// Remembering returns the baseline after a look at the folder. A lookalike stays one until the agent answers, and a file
// that git ignores after the answer counts as ignored from the start, because a repair may revert .gitignore.
func (b Baseline) Remembering(doubts []Doubt, ignoredNow map[string]bool) Baseline {
	b.ignored, b.lookalikes = maps.Clone(b.ignored), maps.Clone(b.lookalikes)
	for _, doubt := range OfKind(Lookalike, doubts) {
		b.lookalikes[doubt.Path] = doubt
	}
	for name := range b.answered {
		if IsWithin(name, ignoredNow) {
			b.ignored[name] = true
			delete(b.lookalikes, name)
		}
	}
	return b
}

// OfKind returns some of the doubts.
func OfKind(kind DoubtKind, doubts []Doubt) []Doubt {
	return slices.DeleteFunc(slices.Clone(doubts), func(doubt Doubt) bool { return doubt.Kind != kind })
}

// PathsIn returns those of some doubts.
func PathsIn(doubts []Doubt) (paths []string) {
	for _, doubt := range doubts {
		paths = append(paths, doubt.Path)
	}
	return paths
}
