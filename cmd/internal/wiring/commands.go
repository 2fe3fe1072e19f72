package wiring

import (
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/cli/admincmd"
	"github.com/tundish-go/tundish/cmd/internal/cli/agentcmd"
	"github.com/tundish-go/tundish/cmd/internal/cli/inboxcmd"
	"github.com/tundish-go/tundish/cmd/internal/cli/outboxcmd"
)

// commands is the only list of all commands. It has them in the groups and the order in which the
// help shows them.
func commands() []cli.Group {
	return append(mailCommands(), adminCommands()...)
}

func mailCommands() []cli.Group {
	return []cli.Group{
		{Title: "Get started", Commands: []cli.Command{
			{Name: "init", New: agentcmd.Init},
			{Name: "send", New: agentcmd.Send},
			{Name: "status", New: inboxcmd.Status},
			{Name: "log", New: agentcmd.Log},
			{Name: "web", New: agentcmd.Web, Net: true},
			{Name: "doctor", New: agentcmd.Doctor},
		}},
		{Title: "Messages", Commands: []cli.Command{
			{Name: "show", New: inboxcmd.Show},
			{Name: "reply", New: agentcmd.Reply},
			{Name: "ack", New: inboxcmd.Ack},
			{Name: "unsend", New: agentcmd.Unsend},
			{Name: "ci", New: agentcmd.CI},
			{Name: "agents", New: agentcmd.Agents},
			{Name: "pause", New: agentcmd.Pause},
		}},
		{Title: "Publish", Commands: []cli.Command{
			{Name: "publish", New: inboxcmd.Publish},
			{Name: "watch", New: inboxcmd.Watch, Net: true},
			{Name: "listen", New: inboxcmd.Listen, Net: true},
			{Name: "sources", New: inboxcmd.Sources, Sub: []cli.Command{{Name: "run", New: inboxcmd.SourcesRun}}},
			{Name: "unschedule", New: inboxcmd.Unschedule},
		}},
		{Title: "Subscribe and read", Commands: []cli.Command{
			{Name: "subscribe", New: inboxcmd.Subscribe},
			{Name: "subscriptions", New: inboxcmd.Subscriptions},
			{Name: "recipes", New: inboxcmd.Recipes},
			{Name: "pull", New: inboxcmd.Pull},
			{Name: "wait", New: inboxcmd.Wait},
			{Name: "follow", New: inboxcmd.Follow},
			{Name: "list", New: inboxcmd.List},
			{Name: "seek", New: inboxcmd.Seek},
			{Name: "unsubscribe", New: inboxcmd.Unsubscribe},
		}},
		{Title: "Leases and retries", Commands: []cli.Command{
			{Name: "work", New: agentcmd.Work},
			{Name: "nack", New: inboxcmd.Nack},
			{Name: "extend", New: inboxcmd.Extend},
			{Name: "unpark", New: inboxcmd.Unpark},
			{Name: "cancel", New: inboxcmd.Cancel},
		}},
		{Title: "Integrate", Commands: []cli.Command{
			{Name: "wake", New: inboxcmd.Wake},
			{Name: "prime", New: agentcmd.Prime, OpensNothing: true},
			{Name: "mcp", New: agentcmd.MCP, Net: true},
			{Name: "rpc", New: agentcmd.RPC, Net: true},
			{Name: "outbox", New: outboxcmd.Outbox, Sub: outboxcmd.Commands()},
		}},
	}
}

func adminCommands() []cli.Group {
	return []cli.Group{
		{Title: "Maintenance", Commands: []cli.Command{
			{Name: "check", New: admincmd.Check},
			{Name: "prepare", New: admincmd.Prepare},
			{Name: "backup", New: admincmd.Backup},
			{Name: "restore", New: admincmd.Restore},
			{Name: "export", New: admincmd.Export},
			{Name: "import", New: admincmd.Import},
			{Name: "retention", New: admincmd.Retention},
			{Name: "purge", New: admincmd.Purge},
			{Name: "delete", New: admincmd.Delete},
			{Name: "vacuum", New: admincmd.Vacuum},
		}},
		{Title: "About", Commands: []cli.Command{
			{Name: "docs", New: admincmd.Docs, OpensNothing: true},
			{Name: "version", New: admincmd.Version, OpensNothing: true},
		}},
		{Commands: []cli.Command{ // hidden: for hooks and for packagers
			{Name: "notifier", New: agentcmd.Notifier},
			{Name: "gen-man", New: admincmd.Man, OpensNothing: true},
			{Name: "gen-reference", New: admincmd.Reference, OpensNothing: true},
			{Name: "gen-completions", New: admincmd.Completions, OpensNothing: true},
		}},
	}
}
