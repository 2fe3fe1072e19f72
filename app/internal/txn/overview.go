package txn

import (
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// fewLeases is how many open leases of a subscription cost less to read than to ask about several times.
const fewLeases = 256

// ForOverview returns a reader for a caller that asks many questions about one subscription after the other. On
// a server, it reads a subscription's open leases only once if they are few. r must not write.
func ForOverview(r Reader) Reader {
	if !r.IsRemote() {
		return r
	}
	return &overviewReader{Reader: r}
}

type overviewReader struct {
	Reader
	subscription string        // the last one whose open leases were read
	open         []inbox.Lease // incomplete if there are more than fewLeases
}

func (r *overviewReader) Leases(subscription string, query storage.LeaseQuery) ([]inbox.Lease, error) {
	leases, known, err := r.selectOpen(subscription, query)
	if err == nil && !known {
		return r.Reader.Leases(subscription, query)
	}
	if query.Limit > 0 {
		leases = leases[:min(query.Limit, len(leases))]
	}
	return leases, err
}

func (r *overviewReader) CountLeases(subscription string, query storage.LeaseQuery) (int64, error) {
	leases, known, err := r.selectOpen(subscription, query)
	if err == nil && !known {
		return r.Reader.CountLeases(subscription, query)
	}
	return int64(len(leases)), err
}

// selectOpen returns all leases that query selects. If known is false, the store must answer.
func (r *overviewReader) selectOpen(subscription string, query storage.LeaseQuery) (_ []inbox.Lease, known bool, _ error) {
	if query.State != storage.OpenLease {
		return nil, false, nil
	}
	if r.subscription != subscription {
		open, err := r.Reader.Leases(subscription, storage.LeaseQuery{State: storage.OpenLease, Limit: fewLeases + 1})
		if err != nil {
			return nil, false, err
		}
		r.subscription, r.open = subscription, open
	}
	if len(r.open) > fewLeases {
		return nil, false, nil
	}
	return slices.DeleteFunc(slices.Clone(r.open), func(lease inbox.Lease) bool { return !query.Selects(lease) }), true, nil
}
