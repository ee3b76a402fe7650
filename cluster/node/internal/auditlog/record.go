package auditlog

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/internal/replication/commit"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/node/internal/lifecycle"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/storage"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store/audit"
)

// Recorder adds records to the node's audit log, and reads them.
type Recorder struct {
	Self    *self.Self
	Tasks   *lifecycle.Group
	Machine *fsm.Machine // nil on a worker
	Raft    *raft.Node   // nil on a worker
	Stores  *storage.Stores

	batch    batch
	reported atomic.Pointer[reportedAnchor] // the anchor that a leader last reported for this node
	filling  atomic.Bool                    // see headAfter
	forged   atomic.Pointer[string]         // how the audit log contradicts its anchor
	replayed atomic.Bool                    // see Replayed

	awaitsHistory atomic.Bool // see NewHistory
}

// Record adds a record to this node's audit log. details are pairs of names and values. If the write fails, the
// recorded action still succeeds, and the node logs an error.
func (rec *Recorder) Record(caller api.Caller, action, subject string, details ...string) {
	rec.RecordAs(commit.Actor(caller), action, subject, details...)
}

// RecordAs is like Record, but takes the name of the actor.
func (rec *Recorder) RecordAs(who, action, subject string, details ...string) {
	rec.RecordLater(who, action, subject, details...)
	rec.Flush()
}

// batch holds audit records that wait to be written together. Each job causes several records, and no caller waits
// for them. Written one by one, they would cause a third of a busy node's syncs. A power failure loses the node's own
// records of the last batchPause. The records of log entries are written again when the log is replayed.
type batch struct {
	writing sync.Mutex // held during Flush; taken before mu

	mu        sync.Mutex // guards the following fields
	own       []audit.Event
	entries   []audit.Shared
	scheduled bool
}

// RecordLater is like RecordAs, but writes the record in a batch. It is for the frequent events of jobs.
func (rec *Recorder) RecordLater(who, action, subject string, details ...string) {
	e := rec.ownEvent(who, action, subject, details...)
	rec.enqueue(func(b *batch) { b.own = append(b.own, e) })
}

func (rec *Recorder) ownEvent(who, action, subject string, details ...string) audit.Event {
	var term uint64
	if rec.Raft != nil {
		term = rec.Raft.Term()
	}
	return event(who, fsm.NewAuditNote(action, subject, details...), rec.Self.ID, term)
}

// RecordEntry writes the record of a log entry in a batch, unless the audit log already has that record.
func (rec *Recorder) RecordEntry(e *fsm.AuditEvent) {
	shared := audit.OfEntry(e.Index, e.NowMS, event(e.Actor, e.AuditNote, e.Leader, e.Term))
	rec.enqueue(func(b *batch) { b.entries = append(b.entries, shared) })
}

func (rec *Recorder) enqueue(add func(*batch)) {
	rec.batch.mu.Lock()
	defer rec.batch.mu.Unlock()
	add(&rec.batch)
	if !rec.batch.scheduled {
		rec.batch.scheduled = rec.Tasks.Go(rec.writeBatch)
	}
}

// writeBatch waits for batchPause, and on a new voter for the history, and then writes the collected records.
func (rec *Recorder) writeBatch(ctx context.Context) {
	for waiting := true; waiting; waiting = rec.awaitsHistory.Load() && ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-time.After(batchPause):
		}
	}
	rec.Flush()
}

// Flush returns when all earlier records are on disk.
func (rec *Recorder) Flush() {
	rec.batch.writing.Lock()
	defer rec.batch.writing.Unlock()
	own, entries := rec.batch.take()
	if err := errors.Join(rec.Stores.Audit.AppendShared(entries), rec.Stores.Audit.AppendAll(own)); err != nil {
		rec.Self.Log.Error("audit", "records", len(own)+len(entries), "error", err)
	}
}

func (b *batch) take() (own []audit.Event, entries []audit.Shared) {
	b.mu.Lock()
	defer b.mu.Unlock()
	own, b.own = b.own, nil
	entries, b.entries = b.entries, nil
	b.scheduled = false
	return own, entries
}

func event(who string, note fsm.AuditNote, node fsm.NodeID, term uint64) audit.Event {
	details := map[string]string{}
	for _, d := range note.Details {
		details[d.Name] = d.Value
	}
	return audit.Event{Actor: who, Action: note.Action, Subject: note.Subject, Node: node, Epoch: term, Detail: audit.Details(details)}
}
