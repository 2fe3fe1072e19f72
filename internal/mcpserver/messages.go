package mcpserver

import (
	"context"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/notes"
	"github.com/tundish-go/tundish/internal/session"
)

type sendInput struct {
	To   string `json:"to" jsonschema:"the agent who gets the message; agents lists them"`
	Text string `json:"text" jsonschema:"plain text of at most 100 KiB"`
	As   string `json:"as,omitempty" jsonschema:"you, the sender"`
	Wait int64  `json:"wait,omitempty" jsonschema:"wait for the answer for so many seconds, at most 600, and return it"`
}

type sentOutput struct {
	ID    int64    `json:"id" jsonschema:"the message's id"`
	To    string   `json:"to" jsonschema:"the agent who gets it"`
	Notes []string `json:"notes,omitempty" jsonschema:"what you should know, such as that nobody has read mail under this name"`
	// With wait, and if there is an answer:
	Answer string `json:"answer,omitempty" jsonschema:"the text of the answer that you waited for"`
	From   string `json:"from,omitempty" jsonschema:"the agent who answered"`
}

func (s *server) addSend(to *sdk.Server) {
	add(s, to, tool{
		name: "send", title: "Send a message to an agent", as: true,
		description: "Send a message to another agent. The agent reads who wrote it and how to answer. The answer reaches you like other mail. With wait, it is the result of this call.",
	}, s.send)
}

func (s *server) send(ctx context.Context, input sendInput) (out sentOutput, err error) {
	who, err := s.who(input.As)
	if err != nil {
		return out, err
	}
	if input.Wait < 0 || input.Wait > maxAnswerWait {
		return out, invalid("give 1 to 600, or leave it out", "wait %d is out of range", input.Wait)
	}
	var sent app.Sent
	if input.Wait > 0 {
		defer session.Ask(s.deps.Askers, who)()
	}
	err = s.work(ctx, func(in *app.Inbox) error {
		sent, err = in.Send(ctx, app.Send{From: who, To: input.To, Text: input.Text, Wait: input.Wait})
		if err == nil && sent.Unknown {
			agents, _ := in.Agents(ctx) // without them the note names no other
			out.Notes = notes.OnSend(sent, agents)
		}
		out.ID, out.To = sent.ID, sent.To
		return err
	})
	if err == nil && input.Wait > 0 {
		err = s.awaitAnswer(ctx, sent, input.Wait, &out)
	}
	return out, err
}

type replyInput struct {
	ID   int64  `json:"id" jsonschema:"the id of the message that you answer: the number after # in its tag"`
	Text string `json:"text" jsonschema:"plain text of at most 100 KiB"`
	As   string `json:"as,omitempty" jsonschema:"you, who answers"`
}

func (s *server) addReply(to *sdk.Server) {
	add(s, to, tool{
		name: "reply", title: "Answer a message", as: true,
		description: "Answer a message of another agent. The answer goes to its sender, who may be waiting for it.",
	}, s.reply)
}

func (s *server) reply(ctx context.Context, input replyInput) (out sentOutput, err error) {
	who, err := s.who(input.As)
	if err != nil {
		return out, err
	}
	err = s.work(ctx, func(in *app.Inbox) error {
		sent, err := in.Reply(ctx, app.Reply{Message: input.ID, From: who, Text: input.Text, Asks: s.asks})
		out.ID, out.To, out.Notes = sent.ID, sent.To, notes.OnReply(input.ID, sent)
		return err
	})
	return out, err
}

// asks reports whether a command of an agent may wait for an answer.
func (s *server) asks(who string) bool { return session.Asks(s.deps.Askers, who) }

type agentsInput struct{}

type agentsOutput struct {
	Agents []agentOf `json:"agents"`
}

type agentOf struct {
	Name         string `json:"name"`
	Unread       int64  `json:"unread" jsonschema:"items that it has not read, before filtering"`
	Oldest       int64  `json:"oldest" jsonschema:"seconds since the oldest of them was published"`
	Leased       int64  `json:"leased" jsonschema:"items that it holds a lease on"`
	LastDelivery int64  `json:"last_delivery,omitempty" jsonschema:"Unix seconds at which it last received an item"`
	CanWake      bool   `json:"can_wake" jsonschema:"a message wakes its session if that is idle"`
}

func (s *server) addAgents(to *sdk.Server) {
	add(s, to, tool{
		name: "agents", title: "List the agents", readOnly: true, idempotent: true,
		description: "List the agents to whom you can send messages, with how much mail waits for each.",
	}, func(ctx context.Context, _ agentsInput) (agentsOutput, error) {
		out := agentsOutput{Agents: []agentOf{}}
		err := s.work(ctx, func(in *app.Inbox) error {
			found, err := in.Agents(ctx)
			woken, _ := session.Agents(s.deps.Database, s.deps.Now()) // without it nobody can be woken, as far as is known
			for _, a := range found {
				out.Agents = append(out.Agents, agentOf{a.Name, a.Unread, a.Age, a.Leased, a.LastDelivery, woken[a.Name].Can})
			}
			return err
		})
		return out, err
	})
}
