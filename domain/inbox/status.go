package inbox

import "strconv"

// statusPrefix is the beginning of every status line, and of no other line (PULL-16).
const statusPrefix = "tundish: subscription="

// Status is the line that a pull prints before a subscription's items.
type Status struct {
	Subscription string
	Subscriber   string
	Delivered    int64
	More         bool  // more items are waiting (PULL-3)
	Unacked      int64 // items that were shown earlier and not acked (PULL-5)
	Counts       Counts
	Lease        int64 // duration of this pull's leases in seconds; 0 for none
}

// Silent reports whether there is nothing to print.
func (s Status) Silent() bool {
	return s.Delivered == 0 && !s.More && s.Counts == Counts{}
}

// String returns the line without its newline.
func (s Status) String() string {
	b := make([]byte, 0, 160)
	b = append(b, statusPrefix...)
	b = append(b, s.Subscription...)
	b = append(b, " subscriber="...)
	b = append(b, s.Subscriber...)

	field := func(name string, n int64) {
		b = append(b, name...)
		b = strconv.AppendInt(b, n, 10)
	}
	more := int64(0)
	if s.More {
		more = 1
	}

	field(" delivered=", s.Delivered)
	field(" more=", more)
	field(" unacked=", s.Unacked)
	field(" parked=", s.Counts.Parked)
	field(" errors=", s.Counts.Errors)
	field(" dropped=", s.Counts.Dropped)
	field(" lease=", s.Lease)
	return string(b)
}

// Bytes returns the length of the line, including its newline.
func (s Status) Bytes() int { return len(s.String()) + 1 }

// statusReserve returns the length of the longest possible status line for the two names, with its
// newline: 94 bytes of fixed text, the names, and six numbers of up to 19 digits (PULL-9).
func statusReserve(subscription, subscriber string) int {
	return 94 + len(subscription) + len(subscriber) + 6*19
}
