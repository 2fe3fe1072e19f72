package jobs

// WorkerPrefix followed by a subscription name names a state that is created when a worker starts on that subscription,
// and lasts as long as the subscription does. From then on, a subscribe resets no rule that it omits (CMD-2.15).
const WorkerPrefix = "worker of "
