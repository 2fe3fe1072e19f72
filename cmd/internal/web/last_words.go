package web

import (
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// homeWordsBytes is how much of an agent's last words the first page shows. The agent's own page has all.
const homeWordsBytes = 280

// stopWordsBytes is how much of them the entry of a plain stop repeats.
const stopWordsBytes = 100

// addLastWords gives each resting agent its last words.
func addLastWords(groups []repository, state *snapshot) {
	for _, group := range groups {
		for i := range group.Agents {
			agent := &group.Agents[i]
			agent.Said = state.LastWords[agent.Name]
			agent.Said.Text = humanize.Ending(agent.Said.Text, homeWordsBytes)
			agent.Said.Earlier = nil
			for _, text := range state.LastWords[agent.Name].Earlier {
				agent.Said.Earlier = append(agent.Said.Earlier, humanize.Ending(text, homeWordsBytes))
			}
		}
	}
}

// InvitesAnswer reports whether the agent has said something that mail can answer. Otherwise only a key or a draft
// opens its field.
func (a agentRow) InvitesAnswer() bool {
	takesMail := func(s sessionRow) bool { return s.State != session.Closed && (s.Dialog == "" || s.SubagentAsks) }
	return a.Said.Text != "" && slices.ContainsFunc(a.Sessions, takesMail)
}

// stopRow is a plain stop, with the end of what its agent has said.
type stopRow struct {
	ID, Agent, Text, Said string
	Toggle                button // sets it aside, or lists it again
}

func stopRows(stops []service.Finding, state *snapshot, toggle button) (rows []stopRow) {
	for _, stop := range stops {
		toggle.Fields = []string{"entry", stop.Work.EntryID}
		rows = append(rows, stopRow{
			ID: rowID(toggle.Action, stop.Work.EntryID), Agent: stop.Agent, Text: stop.Text, Toggle: toggle,
			Said: humanize.Ending(state.LastWords[stop.Agent].ForUser(), stopWordsBytes),
		})
	}
	return rows
}

// HasLastWords reports whether the page shows what an agent last said. That may be a question, so the page
// then does not say that the agents have what they need.
func (d *homeData) HasLastWords() bool {
	return slices.ContainsFunc(d.Agents, func(group repository) bool {
		return slices.ContainsFunc(group.Agents, func(agent agentRow) bool { return agent.Said.Text != "" })
	})
}
