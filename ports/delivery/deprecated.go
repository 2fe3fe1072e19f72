package delivery

// Watcher is the former name of [RunningReporter].
//
// Deprecated: Use [RunningReporter].
type Watcher = RunningReporter
