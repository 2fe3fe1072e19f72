package stops

import (
	"encoding/json"

	"github.com/tundish-go/tundish/domain/forge"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/verdict"
)

// OriginOf returns the origin of an item that an agent has received. isBranchNews says that a branch
// subscription has brought it. isUsers reports whether the user has written a message (SEE-8.1).
func OriginOf(item inbox.Item, isBranchNews bool, isUsers func(inbox.Message) bool) Origin {
	message, isMessage := inbox.ParseMessage(item.Queue, item.Payload)
	switch {
	case !item.Wakes():
		return Nobody
	case isMessage && isUsers(message):
		return User
	case isMessage && (message.Re != 0 || message.From == inbox.MailboxOwner(item.Queue)):
		return Sequel
	}
	answer, isAnswer := answerOfCI(item)
	switch {
	case isAnswer && verdict.SaysNothingFailed(answer):
		return Pass
	case isAnswer, isBranchNews:
		return Sequel
	}
	return Others
}

// answerOfCI returns the text of an item that answers tundish ci. In a mailbox, that is a JSON string.
func answerOfCI(item inbox.Item) (text string, isAnswer bool) {
	if inbox.MailboxOwner(item.Queue) != "" {
		isAnswer = json.Unmarshal(item.Payload, &text) == nil
		return text, isAnswer
	}
	var news forge.Mail
	isAnswer = item.Queue == inbox.WatchQueue && json.Unmarshal(item.Payload, &news) == nil && news.Kind == "answer"
	return news.Text, isAnswer
}
