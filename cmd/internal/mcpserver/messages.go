package mcpserver

import (
	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
)

func (s *server) addSend(to *sdk.Server) {
	addTool(to, tool{
		name:        "send",
		title:       "Send a message to an agent",
		description: "Send a message to another agent. The agent reads who wrote it and how to answer. The answer reaches you like other mail. With wait, it is the result of this call.",
	}, s.Send)
}

func (s *server) addReply(to *sdk.Server) {
	addTool(to, tool{
		name: "reply", title: "Answer a message",
		description: "Answer a message of another agent. The answer goes to its sender, who may be waiting for it.",
	}, s.Reply)
}

func (s *server) addAgents(to *sdk.Server) {
	addTool(to, tool{
		name:        "agents",
		title:       "List the agents",
		readOnly:    true,
		idempotent:  true,
		description: "List the agents to whom you can send messages, with how much mail waits for each, and the host, folder, branch and state of their sessions. It also says what each watched branch and its pull request wait for.",
	}, s.Agents)
}
