package txn

import (
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/domain/lines"
	"github.com/tundish-go/tundish/internal/private"
	"github.com/tundish-go/tundish/ports/storage"
)

func (r *reads) Lines() private.Lines {
	if port := private.LinesOf(r.base); port != nil && port.HasLines() {
		return port
	}
	return nil
}

func (r *reads) RequireLines() error {
	if r.Lines() == nil {
		return &domain.Error{
			Code: domain.Unsupported, Text: "the store cannot order jobs by key",
			Remedy: "use one of tundish's own stores, and let any wrapper pass its transactions on unchanged",
		}
	}
	return nil
}

func (r *reads) ActiveLeases() storage.LeaseQuery {
	query := storage.LeaseQuery{State: storage.OpenLease}
	if r.Lines() != nil {
		query.Ended = lines.NotWaiting()
	}
	return query
}

func (w *writer) CreateLines() (raised bool, _ error) {
	if port := private.LinesOf(w.base); port != nil && !port.HasLines() {
		return true, port.CreateLines()
	}
	return false, w.RequireLines()
}
