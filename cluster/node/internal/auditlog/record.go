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

// batch are lines of the audit log that wait to be written together. There are several for
// each job, and nobody waits for them: one by one they would cost a third of a busy node's
// syncs. A loss of power takes those of the last notePause along.
type batch struct {
	mu   sync.Mutex
	list []audit.Event // guarded by mu
}

// RecordLater is recordAs for what happens to jobs all the time.
func (rec *Recorder) RecordLater(who, action, subject string, details ...string) {
	e := rec.event(who, action, subject, details)
	rec.batch.mu.Lock()
	defer rec.batch.mu.Unlock()
	rec.batch.list = append(rec.batch.list, e)
	if len(rec.batch.list) == 1 && !rec.Tasks.Go(rec.writeBatch) {
		rec.batch.list = nil // the node stops
	}
}

// writeBatch writes what has come together in a while.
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

// Record adds a line to this node's audit log. A log that fails does not fail what it was
// to record: it is reported as a fault of the node.
func (rec *Recorder) Record(caller api.Caller, action, subject string, details ...string) {
	rec.RecordAs(commit.Actor(caller), action, subject, details...)
}

func (rec *Recorder) RecordAs(who, action, subject string, details ...string) {
	if _, err := rec.Stores.Audit.Append(rec.event(who, action, subject, details)); err != nil {
		rec.Self.Log.Error("audit", "action", action, "subject", subject, "error", err)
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
