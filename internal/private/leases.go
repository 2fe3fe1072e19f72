package private

import (
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// LastLeaseReader reads leases from the end, so that a screen finds the newest of many dead letters.
type LastLeaseReader interface {
	// LastLeases is like Leases of [storage.LeaseReader], but begins with the highest item.
	LastLeases(subscription string, query storage.LeaseQuery) ([]inbox.Lease, error)
}

// LastLeaseReaderOf returns what a transaction offers, or nil.
func LastLeaseReaderOf(r storage.Reader) LastLeaseReader {
	if port, ok := r.(LastLeaseReader); ok {
		return port
	}
	port, _ := TxOf(r).(LastLeaseReader)
	return port
}
