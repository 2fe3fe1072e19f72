package handlers

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/rpc"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// SendInput holds the arguments of send.
type SendInput struct {
	To   string `json:"to" jsonschema:"the agent who gets the message; agents lists them. Without wait, name several as a,b, or all other open sessions as @all"`
	Text string `json:"text" jsonschema:"plain text of at most 100 KiB"`
	As   string `json:"as,omitempty" jsonschema:"you, the sender"`
	Wait int64  `json:"wait,omitempty" jsonschema:"wait this many seconds (at most 600) for the answer, and return it"`

	Delay   string `json:"delay,omitempty" jsonschema:"send it after this duration, such as 20m; sent to your own name, it is a reminder"`
	At      string `json:"at,omitempty" jsonschema:"instead of delay: send it at this time: 17:00 for the next such local time, a local date and time such as 2026-01-31 09:30, or RFC 3339"`
	Expires string `json:"expires,omitempty" jsonschema:"do not deliver it after this duration from now, or after this time"`
	Dedupe  string `json:"dedupe,omitempty" jsonschema:"your own id for it: nothing is sent if the agent was sent a message with it within 24 hours"`
}

// SentOutput is the result of send and of reply.
type SentOutput struct {
	ID    int64    `json:"id" jsonschema:"the message's id; 0 while it is scheduled"`
	To    string   `json:"to" jsonschema:"the agent who gets it"`
	IDs   []int64  `json:"ids,omitempty" jsonschema:"with several agents in to: the id for each, or its number if it is scheduled"`
	Notes []string `json:"notes,omitempty" jsonschema:"what you should know, such as that nobody has read mail under this name"`
	// These are as in the result of publish.
	Scheduled int64 `json:"scheduled,omitempty" jsonschema:"the number of a scheduled message; unschedule cancels it"`
	Duplicate bool  `json:"duplicate,omitempty" jsonschema:"it was sent before, under this id or number"`
	// These are set only if the call waited, and an answer came.
	Answer string `json:"answer,omitempty" jsonschema:"the text of the answer that you waited for"`
	From   string `json:"from,omitempty" jsonschema:"the agent who answered"`
}

// Send sends a message, and waits for its answer if the input asks for that.
func (s *Set) Send(ctx context.Context, c *rpc.Call, input SendInput) (out SentOutput, err error) {
	who, err := s.identifyCaller(c, input.As)
	if err != nil {
		return out, err
	}

	longest := int64(rpc.MaxWaitSeconds)
	if s.servesProgram {
		longest = inbox.MaxDuration // a program, unlike a host, does not time out a call
	}
	if input.Wait < 0 || input.Wait > longest {
		return out, domain.Invalidf(fmt.Sprintf("give 1 to %d, or leave it out", longest), "wait %d is out of range", input.Wait)
	}

	request := app.Send{From: who.Sender, To: input.To, Text: input.Text, Wait: input.Wait, Dedupe: input.Dedupe}
	if request.Release, request.Expires, err = s.parseTimes(ctx, input.Delay, input.At, input.Expires); err != nil {
		return out, err
	}

	if input.Wait > 0 {
		return s.ask(ctx, c, request)
	}
	err = s.WithService(ctx, c, func(svc *service.Service) error {
		sent, err := svc.Send(ctx, request)
		if err != nil {
			return err
		}
		out = sentOf(sent...)
		return nil
	})
	return out, err
}

// sentOf returns the result for a message that was sent to one or more recipients.
func sentOf(all ...service.Sent) (out SentOutput) {
	readers := make([]string, len(all))
	for i, sent := range all {
		readers[i] = sent.To
		out.ID, out.Scheduled, out.Duplicate = all[0].ID, all[0].Scheduled, all[0].Duplicate
		out.Notes = append(out.Notes, sent.Notes...)
		if len(all) > 1 {
			out.IDs = append(out.IDs, cmp.Or(sent.ID, sent.Scheduled))
		}
	}
	out.To = strings.Join(readers, ",")
	return out
}

// ask sends a question, and waits for the answer. As with a pull, the answer counts as delivered
// only after the response has been written (MCP-4).
func (s *Set) ask(ctx context.Context, c *rpc.Call, request app.Send) (SentOutput, error) {
	var question service.Question
	err := s.WithService(ctx, c, func(svc *service.Service) (err error) {
		question, err = svc.Ask(ctx, request)
		return err
	})
	if err != nil {
		return SentOutput{}, err
	}

	out := sentOf(question.Sent)
	out.Answer, err = c.RunDelivery(ctx, func(d *rpc.Delivery) error {
		err := c.WaitFor(ctx, request.Wait, func(ctx context.Context) error {
			return s.deps.Service.AwaitAnswer(ctx, question, d, func(from, text string) []byte {
				out.From = from
				return []byte(text)
			})
		})
		switch {
		case err == nil:
			return nil
		case ctx.Err() != nil:
			return context.Cause(ctx)
		}
		return &domain.Error{
			Code:   domain.CodeOf(err),
			Text:   "the message was sent, but its answer cannot be awaited",
			Err:    err,
			Remedy: "it will be delivered like other mail",
		}
	})

	if out.From == "" {
		out.Notes = append(out.Notes, "no answer came in time; it will be delivered like other mail")
	}
	return out, err
}

// ReplyInput holds the arguments of reply.
type ReplyInput struct {
	ID   int64  `json:"id" jsonschema:"the id of the message that you answer: the number after # in its tag"`
	Text string `json:"text" jsonschema:"plain text of at most 100 KiB"`
	As   string `json:"as,omitempty" jsonschema:"you, who answers"`
}

// Reply answers a message.
func (s *Set) Reply(ctx context.Context, c *rpc.Call, input ReplyInput) (out SentOutput, err error) {
	who, err := s.identifyCaller(c, input.As)
	if err != nil {
		return out, err
	}
	err = s.WithService(ctx, c, func(svc *service.Service) error {
		sent, err := svc.Reply(ctx, app.Reply{Message: input.ID, From: who.Sender, Text: input.Text})
		if err != nil {
			return err
		}
		out = sentOf(sent)
		return nil
	})
	return out, err
}

// AgentsInput is empty, because agents takes no arguments.
type AgentsInput struct{}

// AgentsOutput is the result of agents.
type AgentsOutput struct {
	Agents   []agentRow           `json:"agents"`
	Notes    []string             `json:"notes,omitempty" jsonschema:"builds that closed sessions have left failed or unfinished, with what the user can do"`
	Branches []service.BranchInfo `json:"branches,omitempty" jsonschema:"what each watched branch waits for"`
}

type agentRow struct {
	Name         string `json:"name"`
	Unread       int64  `json:"unread" jsonschema:"items that it has not read, without those that its filters reject"`
	Oldest       int64  `json:"oldest" jsonschema:"seconds since the oldest of them was published"`
	Leased       int64  `json:"leased" jsonschema:"items that it holds a lease on"`
	LastDelivery int64  `json:"last_delivery,omitempty" jsonschema:"Unix seconds at which it last received an item"`
	CanWake      bool   `json:"can_wake" jsonschema:"a message wakes its session if that is idle"`
	service.Presence
	service.Bound
}

// Agents lists the agents and the watched branches.
func (s *Set) Agents(ctx context.Context, c *rpc.Call, _ AgentsInput) (AgentsOutput, error) {
	out := AgentsOutput{Agents: []agentRow{}}
	err := s.WithService(ctx, c, func(svc *service.Service) error {
		found, err := svc.Agents(ctx)
		if err != nil {
			return err
		}
		for _, a := range found {
			out.Agents = append(out.Agents, agentRow{
				Name:         a.Name,
				Unread:       a.Unread,
				Bound:        a.Bound,
				Oldest:       a.Age,
				Leased:       a.Leased,
				LastDelivery: a.LastDelivery,
				CanWake:      a.Wake.CanWake,
				Presence:     service.PresenceOf(a.Wake),
			})
		}

		branches, _, err := svc.Builds.Report(ctx)
		if err != nil {
			return err
		}
		for _, branch := range branches {
			out.Branches = append(out.Branches, service.BranchInfoOf(branch))
		}

		out.Notes, err = svc.ClosedBuildNotes(ctx, found)
		return err
	})
	return out, err
}
