// Package worker runs a worker: it receives parts of jobs from the cluster's leader and proves them on its
// devices (docs/internals/worker.md). A part is one device's work on one job.
//
// A Worker keeps one session with the current leader, which grants parts over that session. Each part waits
// in its device's queue while its witness and key are fetched. The part is then proved, and the report is
// repeated until the leader has accepted it.
//
// Each part has a lease, which is identified by a fencing token, its fence. If no leader renews the lease in time, the
// worker abandons a waiting part. A part that runs, or whose attached witness (see below) has arrived, continues until
// a leader decides about it.
//
// If the session breaks, the worker opens a new session, and the leader says which parts continue and with
// which fences. A witness is overwritten or freed as soon as its part ends, regardless of the outcome, except
// that a helper in a split proof may keep it briefly in case it becomes the coordinator (kept_witness.go).
//
// The witness of an attached job comes from the submitting program instead of the cluster (Worker.Feed). It is
// written to a memory file.
//
// These are the main goroutines of Run, and they have all exited when it returns:
//
//	session    one that opens sessions and receives; while a session is open, one that
//	           sends messages and one that sends heartbeats
//	leases     one that abandons waiting parts whose lease has expired
//	devices    one for each running task, and one for each device that announces its next task;
//	           two more for each device watch whether it is stuck, and whether its GPU has failed
//	fetches    one for each part that is waiting for its witness or key, and one more while an
//	           attached part is offered to the relays (the voters that pass its witness on)
//	groups     in a split proof, one for each attempt to connect to another worker, and one that
//	           tells the device how much of the witness has arrived
//	files      one for each spare memory file
//
// The state machine in cluster/internal/workerstate makes the decisions. One mutex guards it. The mutex is
// held only briefly, and never during a blocking call. The heartbeat goroutine does not use the mutex: it
// sends a snapshot that is published after every change, so work under the mutex cannot delay a heartbeat.
// Devices run in child processes (cluster/worker/child) with a lower priority than the worker.
package worker
