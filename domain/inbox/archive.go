package inbox

// Shown records that an item was delivered to a subscriber but has not been acked yet. Such a record is called a shown
// mark, and only subscriptions that use both [All] and [OnAck] store them (OBJ-3).
type Shown struct {
	Subscription string `json:"subscription"`
	Subscriber   string `json:"subscriber"`
	Item         int64  `json:"item,omitempty"`
}

// Last holds the highest item id, pull number and scheduled message number ever assigned, including those of deleted
// rows (OBJ-1, OBJ-3).
type Last struct {
	Item      int64
	Pull      int64
	Scheduled int64
}
