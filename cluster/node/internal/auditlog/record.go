package auditlog

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/commit"
	"rpp-node/cluster/internal/lifecycle"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/storage"
	"rpp-node/cluster/raft"
	"rpp-node/store/audit"
)

// Recorder adds records to the node's audit log, and implements AuditService.
type Recorder struct {
	Self    *self.Self
	Tasks   *lifecycle.Group
	Machine *fsm.Machine // nil on a worker
	Raft    *raft.Node   // nil on a worker
	Stores  *storage.Stores

	batch    batch
	anchor   atomic.Pointer[audit.Head] // the anchor that a leader last reported for this node
	forged   atomic.Pointer[string]     // how the audit log contradicts its anchor
	replayed atomic.Bool                // see Replayed
}

// Record adds a record to this node's audit log. details are pairs of names and values. If the write fails, the
// recorded action still succeeds, and the node logs an error.
func (rec *Recorder) Record(caller api.Caller, action, subject string, details ...string) {
	rec.RecordAs(commit.Actor(caller), action, subject, details...)
}

// RecordAs is like Record, but takes the name of the actor.
func (rec *Recorder) RecordAs(who, action, subject string, details ...string) {
	if _, err := rec.Stores.Audit.Append(rec.event(who, action, subject, details)); err != nil {
		rec.Self.Log.Error("audit", "action", action, "subject", subject, "error", err)
	}
}

// batch holds audit records that wait to be written together. Each job causes several records, and no caller waits
// for them. Written one by one, they would cause a third of a busy node's syncs. A power failure loses the records
// of the last batchPause.
type batch struct {
	mu   sync.Mutex
	list []audit.Event // guarded by mu
}

// RecordLater is like RecordAs, but writes the record in a batch. It is for the frequent events of jobs.
func (rec *Recorder) RecordLater(who, action, subject string, details ...string) {
	e := rec.event(who, action, subject, details)
	rec.batch.mu.Lock()
	defer rec.batch.mu.Unlock()
	rec.batch.list = append(rec.batch.list, e)
	if len(rec.batch.list) == 1 && !rec.Tasks.Go(rec.writeBatch) {
		rec.batch.list = nil // the node is stopping
	}
}

// writeBatch waits for batchPause and then writes the collected records.
func (rec *Recorder) writeBatch(ctx context.Context) {
	select {
	case <-ctx.Done():
	case <-time.After(batchPause):
	}
	rec.batch.mu.Lock()
	list := rec.batch.list
	rec.batch.list = nil
	rec.batch.mu.Unlock()
	if err := rec.Stores.Audit.AppendAll(list); err != nil {
		rec.Self.Log.Error("audit", "records", len(list), "error", err)
	}
}

func (rec *Recorder) event(who, action, subject string, details []string) audit.Event {
	m := map[string]string{}
	for i := 0; i+1 < len(details); i += 2 {
		if details[i+1] != "" {
			m[details[i]] = details[i+1]
		}
	}
	e := audit.Event{Actor: who, Action: action, Subject: subject, Node: rec.Self.ID, Detail: audit.Details(m)}
	if rec.Raft != nil {
		e.Epoch = rec.Raft.Term()
	}
	return e
}
