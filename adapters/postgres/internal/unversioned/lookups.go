package unversioned

// LookupSuffix ends the names of the functions in this file. They take and return the same as the functions without
// it, but read no rows of other queues or subscriptions, whatever the statistics say (PG-6.23).
//
// For "queue = X ORDER BY id", the planner may walk the index of ids, and discard the items of all other queues. Only an
// index that begins with the queue fits "queue = ANY(ARRAY[X]) ORDER BY queue, id".
const LookupSuffix = "_3"

// HasLookupFunctions returns an expression for whether the functions with [LookupSuffix] exist, and the current role
// may call them. Each transaction asks, because a restore can remove them. They come and go together, so the
// expression checks only one if they were usable before.
func HasLookupFunctions(schema string, wereUsable bool) string {
	if wereUsable {
		return objectsOf(forLookups)[0].isCallable(schema)
	}
	return canCall(schema, forLookups)
}

// selectedBindings is a FROM item with the binding of _who to _sub as b, or with all of its bindings if _sub is NULL.
const selectedBindings = `((SELECT * ` + newestBinding + `)
    UNION ALL (SELECT * FROM binding WHERE _sub IS NULL AND subscriber = ANY(ARRAY[_who]) ORDER BY subscriber)) AS b`

// selectedSubscriptions adds the subscription of each binding as s.
const selectedSubscriptions = selectedBindings + `,
    LATERAL (SELECT * FROM subscription WHERE name = ANY(ARRAY[b.subscription]) ORDER BY name DESC LIMIT 1) AS s`

// lookupFunction defines a function that runs a query about selectedBindings. Given an item as _leased, it selects the
// binding that holds the lease on it. Of several such leases, all functions must choose the same one.
func lookupFunction(results, query string) string {
	return `(_sub text, _who text, _leased bigint DEFAULT NULL) RETURNS ` + results + byIndex + `
#variable_conflict use_column
BEGIN
  IF _leased IS NOT NULL THEN
    SELECT subscription, owner INTO _sub, _who
    FROM (SELECT * FROM lease WHERE item = ANY(ARRAY[_leased]) ORDER BY item) AS l ORDER BY subscription LIMIT 1;
  END IF;
  RETURN QUERY ` + query + `;
END $$;`
}

func lookUpBindingsFunction() string {
	return lookupFunction(boundColumns, `SELECT s.*, b.*,
    COALESCE((SELECT newest FROM queue WHERE name = ANY(ARRAY[s.queue]) ORDER BY name DESC LIMIT 1), 0)
  FROM `+selectedSubscriptions+` ORDER BY s.name`)
}

func lookUpLeasesFunction() string {
	return lookupFunction(leaseColumns, `SELECT l.* FROM `+selectedBindings+`,
    LATERAL (SELECT * FROM lease WHERE subscription = ANY(ARRAY[b.subscription]) ORDER BY subscription, item LIMIT 33) AS l
  ORDER BY l.item`)
}

func lookUpAcksFunction() string {
	return lookupFunction(ackColumns, `SELECT a.* FROM `+selectedSubscriptions+`,
    LATERAL (SELECT * FROM ack WHERE subscription = ANY(ARRAY[s.name]) AND item > GREATEST(s.scan, b.position) ORDER BY subscription, item LIMIT 33) AS a
  ORDER BY a.item`)
}

func lookUpItemsFunction() string {
	return lookupFunction(itemColumns, `SELECT i.* FROM (
    SELECT s.queue, min(GREATEST(s.scan, b.position)) AS after FROM `+selectedSubscriptions+` GROUP BY s.queue) AS q,
    LATERAL (SELECT id, queue, seq, created, expires, key, CASE WHEN octet_length(payload) <= 4096 THEN payload END
      FROM item WHERE queue = ANY(ARRAY[q.queue]) AND id > q.after ORDER BY queue, id LIMIT 9) AS i
  ORDER BY i.id`)
}

func lookUpHeadsFunction() string {
	return headsSignature + byIndex + `
BEGIN RETURN QUERY ` + NextHeads + `; END $$;`
}
