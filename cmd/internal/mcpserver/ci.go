package mcpserver

import (
	"context"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/tundish-go/tundish/cmd/internal/rpc"
	"github.com/tundish-go/tundish/cmd/internal/service"
)

type ciOutput struct {
	Text string `json:"text"`
}

func (s *server) addCI(to *sdk.Server) {
	addTool(to, tool{
		name: "ci", title: "Hear the result of a push",
		description: "After a push, ask for mail when the checks of the current commit have finished. Then end your turn.",
	}, func(ctx context.Context, c *rpc.Call, _ struct{}) (out ciOutput, err error) {
		err = s.WithService(ctx, c, func(svc *service.Service) (err error) {
			out.Text, err = svc.Builds.AskCI(ctx, s.deps.Caller(c.Conversation), "")
			return err
		})
		return out, err
	})
}
