package jobs

// ActiveAt returns the Unix time at which the item was last published, leased or acked.
func (f Facts) ActiveAt() int64 {
	at := f.Item.CreatedAt
	if f.Lease != nil {
		at = max(at, f.Lease.Granted)
	}
	if f.Ack != nil {
		at = max(at, f.Ack.At)
	}
	return at
}
