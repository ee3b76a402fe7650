package auditlog

import (
	"context"
	"fmt"
	"time"

	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store/audit"
)

// VerifiedHead returns the head of this node's audit log, for anchoring. It returns zero until the node knows the
// cluster's anchor, and if the log lacks the anchored record. The old anchor then stays as evidence, and the node
// reports the problem in its health, until an operator accepts the loss.
func (rec *Recorder) VerifiedHead() audit.Head {
	anchor, known := rec.latestAnchor()
	if !known {
		return audit.Head{}
	}
	if anchor.IsWaiver() {
		return rec.headAfter(anchor)
	}
	log := rec.Stores.Audit
	switch holds, err := log.Holds(anchor); {
	case err != nil:
		rec.Self.Log.Error("audit", "error", err)
		return audit.Head{}
	case holds:
		return log.Head()
	}
	cause := "the node's disk was rolled back to a snapshot"
	if anchor.Sequence < log.First() {
		cause = "the cluster was recovered from a backup that is older than store.keep_audit"
	}
	why := fmt.Sprintf("the audit log lacks record %d, which the cluster has anchored: %s, or the audit log was rewritten; if you know the cause, run '%s %s --reason TEXT'",
		anchor.Sequence, cause, acceptCommand, rec.Self.Name)
	if rec.forged.Swap(&why) == nil {
		rec.Self.Log.Error(why, "digest", anchor.Digest)
		rec.RecordAs(rec.Self.Name, audit.ActionForged, fmt.Sprint(anchor.Sequence), "digest", anchor.Digest.String())
	}
	return audit.Head{}
}

// latestAnchor returns this node's anchor, if it has one. Only the leader is sure to know the latest anchor, because
// the state of another voter may have been rolled back together with its audit log.
func (rec *Recorder) latestAnchor() (anchor audit.Head, known bool) {
	if rec.Raft != nil && !rec.Replayed() {
		return anchor, false
	}
	anchor, _ = rec.anchorInState()
	reported := rec.reported.Load()
	if reported != nil && reported.anchor.Sequence >= anchor.Sequence {
		anchor = reported.anchor
	}
	return anchor, reported != nil || rec.Raft != nil && rec.Raft.State() == raft.Leader
}

// anchorInState returns the anchor and the confirmed time in a voter's replicated state. Both are zero on a worker.
func (rec *Recorder) anchorInState() (anchor audit.Head, now time.Time) {
	if rec.Machine != nil {
		rec.Machine.View(func(s *fsm.State) {
			if m, ok := s.Member(rec.Self.ID); ok {
				anchor, now = anchorOf(m), time.UnixMilli(s.ConfirmedMS())
			}
		})
	}
	return anchor, now
}

func anchorOf(m *fsm.Member) audit.Head {
	return audit.Head{Sequence: m.AuditSequence, Digest: audit.Digest(m.AuditHead)}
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

// reportedAnchor is an anchor from the leader's answer to a report.
type reportedAnchor struct {
	anchor audit.Head
	at     time.Time
}

// SetAnchor stores the anchor that the leader has reported for this node. It is zero if the node has no anchor yet.
func (rec *Recorder) SetAnchor(head *audit.Head) {
	rec.reported.Store(&reportedAnchor{*head, rec.Self.Now()})
}

// Findings reports an audit log that contradicts its anchor.
func (rec *Recorder) Findings() []health.Finding {
	if why := rec.forged.Load(); why != nil {
		return []health.Finding{{Level: health.Unhealthy, Reason: *why}}
	}
	return nil
}
