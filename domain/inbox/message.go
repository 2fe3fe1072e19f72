package inbox

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"unicode"

	"github.com/tundish-go/tundish/domain"
)

// mailboxPrefix begins the name of each mailbox.
const mailboxPrefix = "mail:"

// Message size limits, in bytes (MSG-1, MSG-2).
const (
	MaxMailboxOwnerBytes = MaxNameBytes - len(mailboxPrefix)
	MaxMessageBytes      = 100 << 10
)

// maxMessagePayload is the length of the longest message as JSON: a byte of its text can
// take six bytes there.
const maxMessagePayload = 6*MaxMessageBytes + 1<<10

// maxWithholdSeconds is how long an answer is withheld from pulls for the command that waits for
// it. A running command takes the answer within a second. If the command was killed, the agent gets
// the answer as mail after this time (MSG-5).
const maxWithholdSeconds = 30

// Mailbox returns the name of an agent's mailbox, which names both a queue and a subscription (MSG-1). If the agent
// cannot have one, the error has code domain.Invalid.
func Mailbox(name string) (string, error) {
	if err := CheckSubscriber(name); err != nil {
		return "", err
	}
	if len(name) > MaxMailboxOwnerBytes {
		return "", domain.Invalidf(fmt.Sprintf("use a name of at most %d bytes, such as the agent's role", MaxMailboxOwnerBytes),
			"the name %q is %d bytes long, which is too long for a mailbox", domain.Shorten(name), len(name))
	}
	return mailboxPrefix + name, nil
}

// MailboxOwner returns the agent that owns the mailbox queue, or "" if the queue is not a mailbox.
func MailboxOwner(queue string) string {
	name, found := strings.CutPrefix(queue, mailboxPrefix)
	if !found { // a pull calls this for each item, so avoid allocating an error
		return ""
	}
	if _, err := Mailbox(name); err != nil {
		return ""
	}
	return name
}

// OwnMailbox reports whether b subscribes an agent to its own mailbox.
func (b BoundSubscription) OwnMailbox() bool {
	return MailboxOwner(b.Subscription.Name) == b.Binding.Subscriber && b.Subscription.Rules.Queue == b.Subscription.Name
}

// Answered returns the ids of the messages that the agent has answered or acked in its own mailbox,
// b. These messages count as read, and no pull delivers them. Acks by other subscribers are ignored
// (MSG-8).
func (b BoundSubscription) Answered(acks []Ack) (messages []int64) {
	for _, ack := range acks {
		if ack.Subscription == b.Binding.Subscription && ack.Owner == b.Binding.Subscriber {
			messages = append(messages, ack.Item)
		}
	}
	return messages
}

// ByMessage reports whether b is an agent's own mailbox and exists only because someone sent a message to that name,
// possibly by mistyping another. Such a mailbox uses [StartNew]. A mailbox that was opened explicitly, for example by
// tundish init, uses [StartAll] (MSG-6).
func (b BoundSubscription) ByMessage() bool {
	return b.OwnMailbox() && b.Subscription.Rules.Start == StartNew
}

// Message is the payload of an item in a mailbox: what one agent writes to another.
type Message struct {
	From string // the sender, who receives the answer
	Text string
	Re   int64 // id of the message that this one answers; 0 for none
	// Until is set only if the message is a question and a command is waiting for the answer. It is the Unix time at
	// which that command stops waiting.
	Until int64
	// Held is nonzero if the message is an answer reserved for a waiting command. Pulls do not deliver such an answer.
	// In case the command never receives it, a copy without Held is scheduled as ordinary mail, and Held is the Unix
	// time at which that copy is due (MSG-5).
	Held int64
	// SentAt and DueAt are set only for a scheduled message. They are the Unix times at which it was sent and at which
	// it became due. The item itself is not created until the next pull or publish after the due time, which may be
	// days later (MSG-10).
	SentAt, DueAt int64
}

// Check returns an error if the message cannot be sent (MSG-2).
func (m Message) Check() error {
	if _, err := Mailbox(m.From); err != nil {
		return err
	}
	switch {
	case m.Text == "":
		return domain.Invalidf("write at least one character", "the message is empty")
	case len(m.Text) > MaxMessageBytes:
		return domain.Invalidf(fmt.Sprintf("write at most %d bytes, or store the text in a file and send its path", MaxMessageBytes),
			"the message is longer than %d KiB", MaxMessageBytes>>10)
	}
	return domain.CheckUTF8("the message", []byte(m.Text))
}

// JSON returns the message as a payload.
func (m Message) JSON() []byte {
	return []byte(domain.JSON(struct {
		From  string `json:"from"`
		Text  string `json:"text"`
		Re    int64  `json:"re,omitempty"`
		Until int64  `json:"until,omitempty"`
		Held  int64  `json:"held,omitempty"`

		SentAt int64 `json:"sent_at,omitempty"`
		DueAt  int64 `json:"due_at,omitempty"`
	}(m)))
}

// ParseMessage parses an item's payload as a message. ok is false if the queue is not a mailbox, if the payload has a
// field that [Message] lacks, or if the message fails [Message.Check].
func ParseMessage(queue string, payload []byte) (m Message, ok bool) {
	if MailboxOwner(queue) == "" || len(payload) > maxMessagePayload {
		return m, false
	}

	dec := json.NewDecoder(bytes.NewReader(payload))
	dec.UseNumber()
	err := decodeObject(dec, func(name string, value json.Token) error {
		switch name {
		case "from":
			return setText(&m.From, name, value)
		case "text":
			return setText(&m.Text, name, value)
		case "re":
			return setNumber(&m.Re, name, value)
		case "until":
			return setNumber(&m.Until, name, value)
		case "held":
			return setNumber(&m.Held, name, value)
		case "sent_at":
			return setNumber(&m.SentAt, name, value)
		case "due_at":
			return setNumber(&m.DueAt, name, value)
		}
		return fmt.Errorf("unknown field %q", name)
	})
	return m, err == nil && m.Check() == nil
}

// HoldAnswer returns the Unix time until which an answer to m, sent at now, is withheld from pulls and reserved for the
// waiting command. It returns 0 if no command is still waiting (MSG-5).
func (m Message) HoldAnswer(now int64) int64 {
	if m.Until <= now {
		return 0
	}
	return min(m.Until, now+maxWithholdSeconds)
}

// Held reports whether the item is an answer reserved for a waiting command. No pull delivers such an item (MSG-5).
func (i Item) Held() bool {
	m, ok := ParseMessage(i.Queue, i.Payload)
	return ok && m.Held != 0
}

// conversationPrefix begins the key of each answer.
const conversationPrefix = "re:"

// ConversationKey returns the item key for an answer to message. All answers in one conversation
// share this key, which is "re:" followed by the id of the conversation's first message (MSG-4).
func ConversationKey(message Item) string {
	if message.Key != nil {
		first, found := strings.CutPrefix(*message.Key, conversationPrefix)
		id, err := strconv.ParseInt(first, 10, 64)
		namesEarlierMessage := err == nil && id > 0 && id < message.ID
		if found && namesEarlierMessage {
			return *message.Key
		}
	}
	return conversationPrefix + strconv.FormatInt(message.ID, 10)
}

// messageText returns the text of a message in a pull. The first line names the sender and says how
// to answer, so that it survives if the text is cut (MSG-3). The suggested command uses single
// quotes, in which the shell leaves backticks and $ alone (SES-11).
func messageText(item Item, m Message, program string, now int64) string {
	tag, id := Tag(item.Queue, item.ID), strconv.FormatInt(item.ID, 10)
	head, howToAnswer := tag+" from "+m.From, "; to answer: "+cmp.Or(program, Program)+" reply "+id+" '…'"
	if isNoteToSelf := m.From == MailboxOwner(item.Queue) && m.Until == 0; isNoteToSelf {
		head, howToAnswer = head+" to itself", "" // an answer would wake its own sender again
	}
	if isFromSource := item.Key != nil && *item.Key == m.From && strings.HasPrefix(m.From, "source:"); isFromSource {
		howToAnswer = "" // nobody would read it (SRC-2.3)
	}
	if m.Re != 0 {
		head += ", re message " + strconv.FormatInt(m.Re, 10)
	}
	return escapeForgedLines(head+ageText(item, m, now)+howToAnswer+"\n"+Strip(breakAtReturns(m.Text)), tag)
}

// breakAtReturns turns carriage returns into newlines, so that each update of a progress line gets
// its own line. If they were just stripped, the words would run together (IN-1).
func breakAtReturns(text string) string {
	if !strings.Contains(text, "\r") {
		return text
	}
	lines := strings.Split(domain.StripANSI(text), "\n")
	for i, line := range lines {
		lines[i] = strings.Join(strings.FieldsFunc(line, func(r rune) bool { return r == '\r' }), "\n")
	}
	return strings.Join(lines, "\n")
}

// ageText returns a phrase such as ", sent 3 hours ago", or "" for a message that has waited for ten
// minutes or less. A scheduled message waits from the time when it was due (SES-12).
func ageText(item Item, m Message, now int64) string {
	const longWait = 10 * 60
	wasScheduled := m.SentAt != 0 && m.DueAt != 0
	switch {
	case wasScheduled && now-m.DueAt > longWait:
		return ", sent " + agoText(now-min(m.SentAt, m.DueAt)) + ", due " + agoText(now-m.DueAt)
	case now-item.CreatedAt > longWait:
		return ", sent " + agoText(now-item.CreatedAt)
	}
	return ""
}

// agoText returns a phrase such as "3 hours ago", for at least two minutes.
func agoText(seconds int64) string {
	const minute, hour, day = 60, 3600, 24 * 3600
	switch {
	case seconds >= 2*day:
		return fmt.Sprintf("%d days ago", seconds/day)
	case seconds >= 2*hour:
		return fmt.Sprintf("%d hours ago", seconds/hour)
	}
	return fmt.Sprintf("%d minutes ago", seconds/minute)
}

// looksLikeMessageHeader reports whether line looks like the first line of a message without its
// tag.
func looksLikeMessageHeader(line string) bool {
	const from = "from"
	if len(line) < len(from) || !strings.EqualFold(line[:len(from)], from) {
		return false
	}
	afterFrom := line[len(from):]
	rest := strings.TrimLeftFunc(afterFrom, unicode.IsSpace)
	spaceFollows := len(rest) < len(afterFrom)
	return spaceFollows && strings.Contains(strings.ToLower(rest), "tundish")
}
