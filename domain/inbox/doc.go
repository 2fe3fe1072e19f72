// Package inbox implements the rules of the inbox: which subscriber receives which item and when, what an ack or a
// lease does, what retention removes, and what a pull prints.
//
// All functions are pure: none reads a clock, a file or a database. The current time and new ids are arguments, and
// times are whole Unix seconds. The examples show the rules in use without a store.
//
// These comments refer to subscription settings by their command-line names. For example, "under share one" means that
// Rules.Share is [One], and "under select latest" means that Rules.Select is [Latest].
//
// # Stored types
//
// An [Item] is a message in a queue, and a [Scheduled] message is one that will become an item. A [Subscription] reads
// one queue according to its [Rules], and a [Binding] connects a subscriber to it. An [Ack] records who handled an
// item, and a [Lease] records who is working on it. A [Dedupe] record is used to detect a repeated publish, and a
// [State] holds what a publisher remembers between runs. A store implementation needs little more than these types.
//
// # Queue rules
//
//   - To subscribe: [DefaultRules], [NewSubscription] and [NewBinding]; later [Replace] and [Seek].
//   - To pull: a [Planner] turns a [Window] of items into a [Plan], which describes what to print and store.
//   - To lease an item: [Grant]. [Lease.Live], [Lease.Retryable] and [Lease.IsParked] report the state of the lease.
//   - To end or change a lease: [DecideAck], [DecideNack], [DecideExtend] and [DecideUnpark].
//   - For retention: [Retention] holds the limits, and [Hold] determines how far they can be applied, given the
//     readers' positions. [Losses], [Drop] and [Advance] account for items that are removed unread.
//   - For times: [When], [DueAt] and [Item.Expired].
//   - To validate input: [CheckQueue], [CheckKey] and similar functions, and [Rules.Check].
//
// # Other names
//
// The remaining names exist for tundish's own programs, and a service does not need them. Any release may change those
// that do not appear in an example. They fall into three groups:
//
//   - For mail between agents: Message, Mailbox, ConversationKey, Question and Ring.
//   - For sessions and their wake-ups: SessionName, FolderStems, Reservation, Route and NextWake.
//   - For the command line: ParseDuration, ParseWhen, Status, Tag, Cut and similar functions.
//
// # Rule codes
//
// A code such as PULL-9 in a comment names a group of rules in the repository's docs/rules.md. The rules specify the
// behavior in detail, and each has a test. You do not need to read them to use the package.
package inbox
