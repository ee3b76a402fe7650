package auditlog

import (
	"context"
	"fmt"
	"time"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/health"
	"rpp-node/store/audit"
)

// VerifiedHead returns the head of this node's audit log, for anchoring. It returns zero if the log lacks the last
// anchored record, which means that the log was rewritten while the node was down. The old anchor then stays as
// evidence, and the node reports the problem in its health.
func (rec *Recorder) VerifiedHead() audit.Head {
	var anchor audit.Head
	if rec.Raft != nil && !rec.Replayed() {
		return anchor // the state may not have the latest anchor yet
	}
	if a := rec.anchor.Load(); a != nil {
		anchor = *a
	}
	if rec.Machine != nil {
		rec.Machine.View(func(s *fsm.State) {
			if m, ok := s.Member(rec.Self.ID); ok && m.AuditSequence > anchor.Sequence {
				anchor = audit.Head{Sequence: m.AuditSequence, Digest: audit.Digest(m.AuditHead)}
			}
		})
	}
	switch holds, err := rec.Stores.Audit.Holds(anchor); {
	case err != nil:
		rec.Self.Log.Error("audit", "error", err)
		return audit.Head{}
	case holds:
		return rec.Stores.Audit.Head()
	}
	why := fmt.Sprintf("the audit log was rewritten: it lacks record %d, which the cluster has anchored", anchor.Sequence)
	if rec.forged.Swap(&why) == nil {
		rec.Self.Log.Error(why, "digest", anchor.Digest)
		rec.RecordAs(rec.Self.Name, "audit.forged", fmt.Sprint(anchor.Sequence), "digest", anchor.Digest.String())
	}
	return audit.Head{}
}

// AwaitReplay waits until a voter has executed all entries that its log held at the start.
func (rec *Recorder) AwaitReplay(ctx context.Context) {
	last := rec.Raft.LastIndex()
	for ctx.Err() == nil {
		if rec.Raft.WaitApplied(ctx, last) == nil {
			rec.replayed.Store(true)
			return
		}
		select { // the wait has failed; the node reports the cause elsewhere
		case <-ctx.Done():
		case <-time.After(time.Second):
		}
	}
}

// Replayed reports whether this voter has executed all entries that its log held at the start.
func (rec *Recorder) Replayed() bool { return rec.replayed.Load() }

// AnchorBytes returns a member's anchor for API messages, or nil if the member has no anchor yet.
func AnchorBytes(m *fsm.Member) []byte {
	if m.AuditSequence == 0 {
		return nil
	}
	return m.AuditHead[:]
}

// SetAnchor stores the anchor that the leader has reported for this node.
func (rec *Recorder) SetAnchor(head *audit.Head) { rec.anchor.Store(head) }

// Findings reports an audit log that contradicts its anchor.
func (rec *Recorder) Findings() []health.Finding {
	if why := rec.forged.Load(); why != nil {
		return []health.Finding{{Level: health.Unhealthy, Reason: *why}}
	}
	return nil
}
