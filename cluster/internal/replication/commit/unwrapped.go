package commit

import (
	"context"
	"errors"
	"slices"
	"sync"

	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/state/fsm"
)

// unwrappedMax bounds the calls that wait for their log entries. Most of them wait for milliseconds.
const unwrappedMax = 4096

// unwrappedCalls holds the calls whose commands are in the log without an fsm.Call, as a Finalise is, and as all
// commands are before log version 8. Only the proposer can audit such a command. It does so when it applies the command, which may be
// after its caller has left.
type unwrappedCalls struct {
	mu      sync.Mutex
	waiting []unwrappedCall // oldest first; guarded by mu
}

type unwrappedCall struct {
	entry fsm.Digest
	call  fsm.Call
}

func (u *unwrappedCalls) add(entry []byte, call fsm.Call) {
	call.Command = nil
	u.mu.Lock()
	defer u.mu.Unlock()
	if len(u.waiting) == unwrappedMax {
		u.waiting = u.waiting[1:]
	}
	u.waiting = append(u.waiting, unwrappedCall{fsm.DigestOf(entry), call})
}

func (u *unwrappedCalls) take(entry []byte) (fsm.Call, bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if len(u.waiting) == 0 {
		return fsm.Call{}, false
	}
	digest := fsm.DigestOf(entry)
	for i, w := range u.waiting {
		if w.entry == digest {
			u.waiting = slices.Delete(u.waiting, i, i+1)
			return w.call, true
		}
	}
	return fsm.Call{}, false
}

func (l *Log) commitUnwrapped(ctx context.Context, call *fsm.Call) (*fsm.Result, error) {
	if call.Command == nil {
		return &fsm.Result{}, nil
	}
	*call.Command.CommandHeader() = call.Header
	entry, err := fsm.Encode(call.Command)
	if err != nil {
		return nil, err
	}
	l.unwrapped.add(entry, *call)
	if _, frequent := call.Command.(*fsm.SubmitJob); !frequent {
		defer l.Audit.Flush() // After a crash, the log cannot supply the record again.
	}
	r, err := l.propose(ctx, call.Command)
	if r == nil && !errors.Is(err, raft.ErrUncertain) { // The command is not in the log.
		l.unwrapped.take(entry)
	}
	return r, err
}

// AuditEntry writes the audit record of an entry that this voter has applied, if the entry has a record.
func (l *Log) AuditEntry(index uint64, entry []byte, r *fsm.Result) {
	event := r.Audit
	if call, ok := l.unwrapped.take(entry); ok {
		event = call.AuditEvent(index, r)
	}
	if event != nil {
		l.Audit.RecordEntry(event)
	}
}
