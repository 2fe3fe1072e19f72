package commits

import (
	"fmt"
	"slices"
)

// maxListedDoubts limits each list of files that stay out whether the agent reads of them or not.
const maxListedDoubts = 50

// Briefing is what an attempt is told about the earlier ones (WORK-8.19). The fields are in the order of events.
type Briefing struct {
	WasUndone           bool
	Step, State, Output string // of the check or git commit, if that has failed
	Doubts              []Doubt
	WasCutOff           bool // by a crash or a timeout
}

// String returns the text that follows the job. It is empty for the zero value.
func (b Briefing) String() (text string) {
	if b.WasUndone {
		text += "\n\nAn earlier attempt at this job was stopped and undone, except for files that git ignores. It may have moved or replaced some of those. Look at them before you repeat a step, so that you do not overwrite the only copy of one."
	}
	if b.Step != "" {
		text += fmt.Sprintf("\n\nThe changes of an earlier attempt are still in the folder, but %s has failed (%s). Repair them.", b.Step, b.State)
	} else if len(b.Doubts) > 0 {
		text += "\n\nAn earlier attempt has finished its work on this job, and its changes are still in the folder, so do not start over."
	}
	if b.Output != "" {
		text += " Its output ends with:\n\n" + b.Output
	}
	if len(b.Doubts) > 0 {
		text += "\n\nThe changes will be committed for you, so do not stage or commit anything yourself. First check that .gitignore is right for the files below, whose paths begin at the top of the repository. Secrets and local data must stay out of git: keep them out with .gitignore, and do not delete them." +
			b.list(Doubt{Kind: Staged}, "Git ignores these files, but they were staged. They will not be committed while git ignores them. If one belongs in git, as a test fixture does, change .gitignore so that git no longer ignores that file. Otherwise do nothing.") +
			b.list(Doubt{Kind: Staged, WasIgnored: true}, "Git ignores these files, but they were staged. They will not be committed, whatever you do, because git already ignored them or their folders earlier. Leave them ignored. If one belongs in git, say that the user must commit it.") +
			b.list(Doubt{Kind: Uncovered, WasIgnored: true}, "Git ignored these files or their folders earlier, and no longer does. They will not be committed, whatever you do. Add them to .gitignore, so that nobody commits them by accident. The exception is a file that the job is meant to bring into git: do not ignore that, and say that the user must commit it.") +
			b.list(Doubt{Kind: Lookalike, IsCopy: true}, "These files are copies of ignored files. They will be committed unless git ignores them. If one holds secrets or local data, add it to .gitignore; if git already tracks that file, ignoring it has no effect, so take the secrets out of it instead. If it belongs in git as it is, you need not do anything.") +
			b.list(Doubt{Kind: Lookalike}, "These files are new. Each has the name of an ignored file that has vanished, or seems to be that file under a new name. They will be committed unless git ignores them. If one holds secrets or local data, add it to .gitignore. If it is source code, it may simply stay, and you need not do anything.")
	}
	if b.WasCutOff {
		text += "\n\nThe last attempt was cut off. Whatever it has changed is still in the folder. Look at that first, and then finish the job."
	}
	return text
}

// list returns a paragraph about the doubts that are like one, or "". It omits no lookalike, because silence commits those.
func (b Briefing) list(like Doubt, explanation string) string {
	isUnlike := func(doubt Doubt) bool { return doubt.WasIgnored != like.WasIgnored || doubt.IsCopy != like.IsCopy }
	doubts := slices.DeleteFunc(OfKind(like.Kind, b.Doubts), isUnlike)
	if len(doubts) == 0 {
		return ""
	}

	text := "\n\n" + explanation
	for i, doubt := range doubts {
		if i == maxListedDoubts && doubt.Kind != Lookalike {
			return text + fmt.Sprintf("\n- and %d more", len(doubts)-i)
		}
		text += fmt.Sprintf("\n- %q", doubt.Path)
		switch {
		case doubt.IsCopy:
			text += fmt.Sprintf(" (a copy of %q)", doubt.Origin)
		case doubt.Kind == Lookalike:
			text += fmt.Sprintf(" (%q has vanished)", doubt.Origin)
		case doubt.Origin != "" && !IsWithin(doubt.Path, SetOf([]string{doubt.Origin})):
			text += fmt.Sprintf(" (it or its folder has moved here from %q)", doubt.Origin)
		}
	}
	return text
}
