// Package workerstate is all that a worker decides, as a state machine without I/O: which parts it
// takes, runs, reports and gives up (docs/worker.md). Inputs are the methods of Books; what is to
// be done about them comes from Effects.
//
// cluster/worker keeps them on a node, cluster/test/sim in model time.
//
// No goroutines: the owner serialises all calls, but for Books.Read and the methods of a Session,
// so that neither work nor a lock delays a heartbeat.
//
// What always holds: equal inputs at equal times give equal effects; a part is in the books under
// exactly one fence; a device has at most MaxWaiting parts waiting and one running.
package workerstate
