// Package worker runs a worker: it receives parts of jobs from the cluster's leader and proves them on its
// devices (docs/internals/worker.md).
//
// A Worker keeps one session with the current leader, which grants parts over that session. Each part waits
// in its device's queue while its witness and key are fetched. The part is then proved, and the report is
// repeated until the leader has accepted it.
//
// A worker works on a part only while it holds the lease. It abandons a part whose lease is not renewed in
// time, so a worker that is cut off from the leader stops by itself. If the session breaks, the worker opens
// a new session, and the leader says which parts continue and with which fences. A witness is overwritten
// as soon as its part ends, regardless of the outcome.
//
// The witness of an attached job comes from its caller instead (Worker.Feed). It is written to a memory file,
// which is closed as soon as its part ends.
//
// Run owns all goroutines, and they have all exited when it returns:
//
//	session    one that opens sessions and receives; while a session is open, one that
//	           sends messages and one that sends heartbeats
//	leases     one that abandons waiting parts whose lease has expired
//	devices    one for each running task, and one for each that announces the next task to its device;
//	           two more for each device watch whether it is stuck, and whether its GPU is set aside
//	fetches    one for each part that is waiting for its witness or key, and one more while an
//	           attached part is offered to the relays
//
// The state machine in cluster/internal/workerstate makes the decisions. One mutex guards it. The mutex is
// held only briefly, and never during a blocking call. The heartbeat goroutine does not use the mutex: it
// sends a snapshot that is published after every change, so neither work nor locks can delay a heartbeat.
// Devices run in child processes (cluster/worker/child) with a lower priority than the worker.
package worker
