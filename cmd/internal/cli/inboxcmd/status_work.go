package inboxcmd

import (
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/domain/waiting"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// The ranks of rows. If the screen is too small, the highest are left out first.
const (
	rankOpenAgent = iota // the first row of an open agent
	rankUnfinished
	rankLastWords
	rankOther
)

// freshWords is for how long the entries are shortened to keep the last words of a closed agent.
const freshWords = 24 * time.Hour

// workRow is one row of the table of agents and pull requests.
type workRow struct {
	cells []string
	note  string // whole lines below the row
	rank  int
}

// workSection has a row for each watched branch, and for each open agent that has none (SEE-1.7). Unless
// hasAllWords is set, an agent has only one line of last words.
func (s screen) workSection(hasAllWords bool) cli.Section {
	rows, resting := s.workRows()
	table := cli.Table{Head: []string{"AGENT", "STATE", "BRANCH", strings.ToUpper(pullWord(s.Branches)), "CHECKS"}, Prose: []int{2, 4}}
	for _, row := range rows {
		table.Rows = append(table.Rows, row.cells)
	}
	section := s.env.TableSection(table)
	lines, hasRow := section.Entries, map[string]bool{}
	section.Entries = nil
	for i, row := range rows {
		agent := row.cells[0]
		words := s.lastWords[agent]
		hasWords := words.Text != "" && !hasRow[agent]
		isVital := row.rank == rankOpenAgent || hasWords && s.now.Sub(words.At) < freshWords
		if isVital {
			row.rank = min(row.rank, rankLastWords)
		}
		section.Entries = append(section.Entries, cli.Entry{Text: lines[i].Text + row.note, Rank: row.rank, IsVital: isVital})
		if hasWords {
			texts := []string{words.ForUser()}
			if hasAllWords {
				texts = slices.Concat(words.Earlier, []string{words.Text})
			}
			for _, text := range texts {
				section.Entries = append(section.Entries, cli.Entry{Text: s.size.LineEnding("  > ", text), Rank: max(row.rank, rankLastWords), IsVital: isVital})
			}
		}
		hasRow[agent] = true
	}

	if age := service.StalenessText(s.Branches, s.now); age != "" {
		if s.isLooking {
			age += " Looking again."
		}
		section.Foot = s.size.Wrap("", age)
	}
	if len(resting) > 0 && !s.all {
		line := humanize.OneLine("closed, with no known work: "+strings.Join(resting, ", "), max(s.size.Columns, 80)-1) + "\n"
		if len(rows) == 0 {
			return cli.Section{Entries: []cli.Entry{{Text: line}}}
		}
		section.Foot = line + section.Foot
	}
	return section
}

// pullWord returns what the forges of the polled branches call a pull request, or the usual word if they differ.
func pullWord(branches []builds.BranchStatus) string {
	var words []string
	for _, b := range branches {
		if b.Polled {
			words = append(words, b.Verdict.Forge.Forge().Pull)
		}
	}
	if words = slices.Compact(words); len(words) == 1 {
		return words[0]
	}
	return "pull request"
}

// workRows returns the rows of the open agents, and then those of closed ones. resting names the closed
// agents that have no row, because they have left neither work nor words.
func (s screen) workRows() (rows []workRow, resting []string) {
	ofOpen, hasClosedRow := map[string][]builds.BranchStatus{}, map[string]bool{}
	var ofClosed []workRow
	for _, b := range s.Branches {
		if b.Session != nil {
			ofOpen[b.Agent()] = append(ofOpen[b.Agent()], b)
		} else if service.IsWorthShowing(b) {
			ofClosed, hasClosedRow[b.Agent()] = append(ofClosed, s.branchRow(b, "closed")), true
		}
	}

	for _, a := range s.Agents {
		switch {
		case !a.Closed(), hasClosedRow[a.Name]:
		case s.lastWords[a.Name].Text != "":
			ofClosed = append(ofClosed, workRow{cells: []string{a.Name, "closed", domain.Escape(a.Wake.Sessions[0].Branch), "", ""}, rank: rankOther})
		default:
			resting = append(resting, a.Name)
		}
		if a.Closed() || !a.TakesPrompts() {
			continue
		}
		state, branch := s.stateAndBranch(a)
		first := len(rows)
		for _, b := range ofOpen[a.Name] {
			rows = append(rows, s.branchRow(b, state))
		}
		if len(rows) == first {
			rows = append(rows, workRow{cells: []string{a.Name, state, domain.Escape(branch), "", ""}})
		}
		rows[first].rank = rankOpenAgent
	}
	return append(rows, ofClosed...), resting
}

// stateAndBranch returns the different states of an open agent's sessions, and the branch of the first.
func (s screen) stateAndBranch(a service.Agent) (state, branch string) {
	if len(a.Wake.Sessions) == 0 {
		return "elsewhere", ""
	}
	var states []string
	for _, one := range a.Wake.Sessions {
		if text := stateText(one, s.now); !slices.Contains(states, text) {
			states = append(states, text)
		}
	}
	return strings.Join(states, ", "), a.Wake.Sessions[0].Branch
}

func (s screen) branchRow(b builds.BranchStatus, state string) workRow {
	row, w, pull := workRow{rank: rankOther}, b.Wait, ""
	if b.Pull != 0 {
		pull = b.Verdict.Forge.Forge().Number(b.Pull) + " " + w.Label
	}

	checks := checksText(b.BranchSummary, w)
	if s.IsSetAside(b.Upstream) {
		result, _, _ := strings.Cut(checks, ":")
		checks = result + " (set aside)"
	} else if w.For == waiting.Agent || w.For == waiting.User || w.For == waiting.Checks {
		row.rank = rankUnfinished
	}
	row.cells = []string{b.Agent(), state, domain.Escape(b.Name), pull, domain.Escape(checks)}

	switch {
	case w.IsListed: // it is explained under NEEDS YOU
	case w.Command != "":
		row.note = s.commandLines(w.Advice+": ", w.Command)
	case w.For == waiting.Unknown && w.Reason != waiting.ChecksUnseen:
		row.note = s.size.Wrap("    ", w.Why)
	}
	return row
}

func checksText(summary builds.BranchSummary, w waiting.Wait) string {
	switch {
	case w.Reason == waiting.ChecksUnseen:
		return "not seen"
	case summary.Checks == "":
		return "none"
	case summary.Checks == "pending" && len(summary.Verdict.Running) > 0:
		return "running"
	}

	text := summary.Checks
	if summary.Open.HasOldChecks && summary.Attempts.OnOldBase > 0 {
		text += " (perhaps on its old base)"
	} else if summary.Open.HasOldChecks {
		text += " (on its old base)"
	} else if caveat := summary.Verdict.Caveat(); caveat != "" {
		text += " (" + caveat + ")"
	}
	if len(summary.Failed) > 0 {
		text += ": " + builds.FailedText(summary)
	}
	return text
}
