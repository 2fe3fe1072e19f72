package outbox

// noTime is Go's zero time as it is stored.
const noTime = "-62135596800000"
