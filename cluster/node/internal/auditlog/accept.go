package auditlog

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store/audit"
)

// acceptCommand is in the finding of a node that has lost its anchored record and understands a waiver.
const acceptCommand = "rpp-node audit accept"

// Service implements AuditService.
type Service struct {
	*Recorder
	Access self.Approver
	Commit self.Committer
	View   *view.View
	// Reported returns the findings of another node's recent report.
	Reported func(fsm.NodeID) []*rppv1.HealthFinding
}

// AcceptLoss replaces a node's anchor by a waiver, after which the node has its log anchored again. Under dual
// control, it needs approval.
func (svc *Service) AcceptLoss(ctx context.Context, caller api.Caller, req *rppv1.AcceptLossRequest) (*rppv1.AcceptLossResponse, error) {
	if err := svc.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	m, err := svc.View.Member(req.Node)
	if err != nil {
		return nil, err
	}
	lost := anchorOf(m)
	if lost.IsWaiver() {
		return nil, fault.New(fault.CodeNoEntry, "the loss in the audit log of %s is already accepted", m.Name)
	}
	if !svc.reportsLoss(m.ID) { // The log of any other node must stay under its anchor.
		refusal := fault.New(fault.CodeNoEntry, "%s does not report that its audit log lacks the anchored record", m.Name)
		refusal.Remedy = "start the node, and wait until 'rpp-node status' shows the finding; upgrade the node if its finding does not name this command"
		return nil, refusal
	}
	if err := svc.Access.RequireApproval(ctx, caller, "accept that the audit log of %s lacks the anchored record %d", m.Name, lost.Sequence); err != nil {
		return nil, err
	}
	waiver := audit.Waiver(lost)
	resp := &rppv1.AcceptLossResponse{Node: m.Name, LostSequence: lost.Sequence}
	note := fsm.NewAuditNote(audit.ActionAccept, m.Name, "anchor", fmt.Sprintf("%d:%s", lost.Sequence, lost.Digest), "reason", req.Reason)
	if _, err := svc.Commit.Finish(ctx, caller, &fsm.AuditAnchor{NodeID: m.ID, Sequence: waiver.Sequence, Head: fsm.Digest(waiver.Digest)}, note, resp); err != nil {
		return nil, err
	}
	svc.VerifiedHead() // If the log is the leader's own, no report tells it of the waiver.
	return resp, nil
}

func (svc *Service) reportsLoss(node fsm.NodeID) bool {
	if node == svc.Self.ID {
		return svc.forged.Load() != nil
	}
	return slices.ContainsFunc(svc.Reported(node), func(f *rppv1.HealthFinding) bool { return strings.Contains(f.Reason, acceptCommand) })
}

// headAfter returns the head of the log once it is later than a waiver. The sequence of an anchor cannot decrease,
// so a log that has become shorter is first filled up. It would otherwise have no anchor until it has grown again.
func (rec *Recorder) headAfter(waiver audit.Head) audit.Head {
	head := rec.Stores.Audit.Head()
	if waiver.Sequence > head.Sequence+fillCountMax {
		why := fmt.Sprintf("the audit log has lost %d records, which is too many to continue it: replace the node", waiver.Sequence-head.Sequence)
		rec.forged.Store(&why)
		return audit.Head{}
	}
	rec.forged.Store(nil)
	if head.Sequence > waiver.Sequence {
		return head
	}
	if !rec.filling.Swap(true) {
		rec.Tasks.Go(func(ctx context.Context) { rec.fillThrough(ctx, waiver.Sequence+1) })
	}
	return audit.Head{}
}

func (rec *Recorder) fillThrough(ctx context.Context, sequence uint64) {
	defer rec.filling.Store(false)
	log := rec.Stores.Audit
	filler := []audit.Event{rec.ownEvent(rec.Self.Name, audit.ActionFill, rec.Self.Name)}
	for last := log.Head().Sequence; last < sequence && ctx.Err() == nil; last = log.Head().Sequence {
		if err := log.AppendAll(slices.Repeat(filler, int(min(sequence-last, auditPage)))); err != nil {
			rec.Self.Log.Error("audit", "error", err)
			return
		}
	}
}
