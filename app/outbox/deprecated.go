package outbox

// Aside is the former name of [ParkedWorkspace].
//
// Deprecated: Use [ParkedWorkspace].
type Aside = ParkedWorkspace

// Holding is the former name of [ActiveLane].
//
// Deprecated: Use [ActiveLane].
type Holding = ActiveLane
