package app

import (
	"context"
	"io"

	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain"
)

// damagedParts says which of the parts that an export can do without are unreadable. An export is how users save the
// items of a damaged database, so those parts must not stop it (CARE-7.10).
type damagedParts struct {
	states    bool
	histories bool
}

// findDamagedParts reads each part in a transaction of its own, because nothing can be read in one that has met damage.
func (in *Inbox) findDamagedParts(ctx context.Context, e Export) damagedParts {
	isDamaged := func(read func(*exporter, txn.Reader) error) bool {
		err := in.store.View(ctx, func(r txn.Reader) error {
			trial := newExporter(e, io.Discard)
			if err := trial.readSubscriptions(r); err != nil {
				return err
			}
			return read(trial, r)
		})
		return domain.CodeOf(err) == domain.Corrupt
	}
	return damagedParts{states: isDamaged((*exporter).readStates), histories: isDamaged((*exporter).chooseVersion)}
}

// describe returns a line for each damaged part.
func (d damagedParts) describe() (lines []string) {
	if d.states {
		lines = append(lines, "the remembered limits and the progress of periodic jobs are damaged")
	}
	if d.histories {
		lines = append(lines, "the histories of jobs are damaged")
	}
	return lines
}
