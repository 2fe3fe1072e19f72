package app_test

import (
	"cmp"
	"io"
	"strings"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// This file has the cases of faultScenes that begin with an empty database, such as imports.

// fullExport has each kind of line of version 3, and each kind of claim.
const fullExport = `{"type":"header","format":"tundish-export","version":3,"last_item":3,"last_pull":1,"last_scheduled":1}
{"type":"subscription","name":"s","rules":{"queue":"q","select":"since_last_read","consume":"on_ack","share":"one","lease":9,"max_attempts":1,"start":"all","order_by_key":true},"bindings":[{"subscriber":"w"}],"paused":true}
{"type":"subscription","name":"news","rules":{"queue":"q","select":"since_last_read","consume":"on_ack","share":"all","lease":9,"max_attempts":1,"start":"all"},"bindings":[{"subscriber":"w"}]}
{"type":"limit","queue":"q","owner":"other","max_items":50000}
{"type":"item","id":1,"queue":"q","payload":1,"acks":[{"subscription":"s","owner":"w"}],"shown":[{"subscription":"news","subscriber":"w"}]}
{"type":"item","id":2,"queue":"q","payload":1,"leases":[{"subscription":"s","attempts":1,"parked":true}],"failures":[{"subscription":"s","attempt":1,"error":"no"}]}
{"type":"item","id":3,"queue":"other","payload":1,"expires_at":9000000000}
{"type":"dedupe","queue":"q","id":"a","item":1}
{"type":"scheduled","number":1,"queue":"q","payload":1,"at":9000000000}
{"type":"end","lines":9}
`

// An import stores items in batches. These exports have a batch open when they end, and when a scheduled message comes.
const (
	exportHead = `{"type":"header","format":"tundish-export","version":3,"last_item":1,"last_scheduled":1}
{"type":"item","id":1,"queue":"q","payload":1}
`
	exportOfAnItem = exportHead + `{"type":"end","lines":2}
`
	exportWithASchedule = exportHead + `{"type":"scheduled","number":1,"queue":"q","payload":1,"at":9000000000}
{"type":"end","lines":3}
`
)

func emptyCases() []useCase {
	return []useCase{
		succeeds("Import", func(c caller) error { return errorOf(c.Import(c.ctx, strings.NewReader(fullExport))) }),
		succeeds("Import of an item", func(c caller) error { return errorOf(c.Import(c.ctx, strings.NewReader(exportOfAnItem))) }),
		succeeds("Import of a schedule", func(c caller) error { return errorOf(c.Import(c.ctx, strings.NewReader(exportWithASchedule))) }),
		succeeds("Import and Export of version 4", func(c caller) error {
			text := exportWith(withUnfilteredWorker(jobsLine), doneJobLine(1, history), namedJob)
			if _, err := c.Import(c.ctx, strings.NewReader(text)); err != nil {
				return err
			}
			return errorOf(c.Export(c.ctx, app.Export{}, io.Discard))
		}),
		succeeds("ImportItems", func(c caller) error { return errorOf(c.ImportItems(c.ctx, strings.NewReader(fullExport))) }),
		succeeds("Subscribe in order", func(c caller) error { return c.setRules("s", ordered(rules(leasing))) }),
		succeeds("SyncTasks", func(c caller) error { return syncTasks(c.ctx, c.Internal, 0, "- [ ] one\n") }),
		succeeds("DeleteUnusedMailbox", func(c caller) error {
			sent, err := c.Send(c.ctx, app.Send{From: "ann", To: "bbo", Text: "hi", Release: inbox.When{In: 9}})
			if err != nil {
				return err
			}
			return cmp.Or(c.Unschedule(c.ctx, sent.Scheduled), c.DeleteUnusedMailbox(c.ctx, "mail:bbo"))
		}),
		succeeds("Backup, Restore and Vacuum", func(c caller) error {
			return cmp.Or(errorOf(c.Check(c.ctx)), errorOf(c.Backup(c.ctx, "copy", false)), errorOf(c.Restore(c.ctx, "copy")), errorOf(c.Vacuum(c.ctx)))
		}),
	}
}
