package inbox

// Shown is a record, called a shown mark, that an item was delivered to a subscriber and that
// nobody has acked it yet. Only subscriptions with the rules [All] and [OnAck] store such marks
// (OBJ-3).
type Shown struct {
	Subscription string `json:"subscription"`
	Subscriber   string `json:"subscriber"`
	Item         int64  `json:"item,omitempty"`
}

// Last has the highest item id, pull number and scheduled message number that were ever assigned,
// including those of deleted rows (OBJ-1, OBJ-3).
type Last struct {
	Item      int64
	Pull      int64
	Scheduled int64
}
