package service

import (
	"context"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Answers returns the answers to a message that its sender's mailbox still has, the oldest first. An item that is
// not a message has none (WEB-9.5).
func Answers(ctx context.Context, in *app.Internal, id int64) (answers []inbox.Item, _ error) {
	question, err := in.Item(ctx, id)
	if err != nil {
		return nil, err
	}
	asked, isMessage := inbox.ParseMessage(question.Queue, question.Payload)
	if !isMessage {
		return nil, nil
	}

	mailbox, _ := inbox.Mailbox(asked.From) // a message's sender always has a mailbox
	conversation := app.List{Queue: mailbox, Key: new(inbox.ConversationKey(question.Item)), Limit: -1}
	err = in.List(ctx, conversation, func(item app.ItemView) error {
		if answer, _ := inbox.ParseMessage(item.Queue, item.Payload); answer.Re == id {
			answers = append(answers, item.Item)
		}
		return nil
	})
	return answers, err
}
