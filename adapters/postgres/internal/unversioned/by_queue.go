package unversioned

// The released index of scheduled messages is ordered by time alone, so a search for one queue's due
// messages passes over those of all others. With DueIndex it does not (PG-6.13). That index can be created
// only while no publisher's transaction is open. So publish_items and take_turn stay, and have a second
// form that is created together with it.
const (
	DueIndex = "scheduled_due"
	// ByQueue is the suffix of the functions that use DueIndex.
	ByQueue = "_by_queue"
)

// dueSearch is how a function finds the due messages of _queue.
type dueSearch struct {
	suffix    string // of the function's name
	condition string
	order     string // the first columns of the index
}

func searchByTime() dueSearch {
	return dueSearch{condition: "at <= _now AND (queue = _queue) IS TRUE", order: "at"}
}

// searchByQueue fits no index but DueIndex: see byIndex.
func searchByQueue() dueSearch {
	return dueSearch{suffix: ByQueue, condition: "queue = ANY(ARRAY[_queue]) AND at <= _now", order: "queue, at"}
}

// CreateByQueue creates DueIndex and the functions that use it. Only a search by time implies the index's
// condition, so the planner cannot choose it to look up a key.
func CreateByQueue() string {
	return `
CREATE INDEX IF NOT EXISTS ` + DueIndex + ` ON scheduled (queue, at, number) WHERE at IS NOT NULL;` + publishFunction(searchByQueue()) + turnFunction(searchByQueue())
}

// LacksByQueue is like [NeedsRenewal] for [CreateByQueue].
func LacksByQueue(schema string) string {
	return "to_regproc(" + schema + " || '.take_turn" + ByQueue + "') IS NULL"
}

// CanCallByQueue is like [CanOpen] for the functions of [CreateByQueue].
func CanCallByQueue(schema string) string {
	return canCall(schema, "publish_items"+ByQueue) + " AND " + canCall(schema, "take_turn"+ByQueue)
}

// CreateByQueueIfPossible is CreateByQueue for a schema of an earlier release. Like [CreateIfPossible], it
// does nothing if the role does not own the table, or would have to wait for it.
func CreateByQueueIfPossible() string {
	return `
DO $create$ BEGIN
  IF ` + LacksByQueue("quote_ident(current_schema())") + ` THEN
    LOCK TABLE scheduled IN SHARE MODE NOWAIT;` + CreateByQueue() + `
  END IF;
EXCEPTION WHEN insufficient_privilege OR lock_not_available THEN NULL;
END $create$`
}
