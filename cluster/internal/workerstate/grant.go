package workerstate

import (
	"bytes"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/jobspec"
	"rpp-node/prover/driver"
	"rpp-node/prover/proving"
	"rpp-node/prover/spec"
	"rpp-node/scheduler"
)

// Message is a leader's, with what takes time to find out about it.
type Message struct {
	raw *internalv1.LeaderMessage
	// Of a grant: its part, or why it is declined.
	part   *Part
	code   fault.Code
	reason string
}

// Parse prepares a message for Receive.
func (s *State) Parse(raw *internalv1.LeaderMessage) Message {
	m := Message{raw: raw}
	if g := raw.GetGrant(); g != nil {
		m.part, m.code, m.reason = s.newPart(g)
	}
	return m
}

func (s *State) newPart(g *internalv1.Grant) (*Part, fault.Code, string) {
	d := s.device(g.Device)
	if d == nil {
		return nil, fault.CodeNoDevice, "this worker has no device with that name"
	}
	sp, err := spec.Decode(g.Spec)
	if id := spec.IDOf(g.Spec); err != nil || !bytes.Equal(g.Job, id[:]) || !bytes.Equal(g.WitnessDigest, sp.Witness[:]) {
		return nil, fault.CodeField, "this version cannot read the job in the grant"
	}
	if !supportsPlan(g.Plan) {
		return nil, fault.CodeField, "this version does not know the plan in the grant"
	}
	kind := jobspec.KindOf(sp)
	if kind.Recursive {
		if code, reason := s.checkAggregateNode(sp, g); code != "" {
			return nil, code, reason
		}
	}
	// The cost of a registered job follows from its circuit, which has not been fetched yet. The
	// device declines such a job if it does not fit.
	var cost proving.Cost
	if kind.Key != jobspec.RegisteredKey {
		cost, err = s.cfg.Cost(sp, d.Threads)
		if err != nil {
			return nil, fault.CodeFamily, err.Error()
		}
	}
	if isExplicitPlan(g.Plan) { // The cost is that of the implied plan, and the grant has the memory of its own plan.
		cost.PeakBytes = 0
	}
	if c := g.Crew; c != nil {
		if !s.canJoinGroup(c) || c.LogShards > driver.MaxLogShards {
			return nil, fault.CodeField, "this worker cannot take that position in a proving group"
		}
		cost.PeakBytes = proving.SeatBytes(cost.PeakBytes, cost.Cells)
		if c.Open { // The leader knows the seat's share.
			cost.PeakBytes = 0
		}
	}
	// A participant holds as many shards as fit, and its device declines if it has no room for any. A device also declines
	// by itself if it fits none of the plans that a leader has listed.
	deviceDecides := g.Crew != nil || g.Plan != nil
	if !deviceDecides && d.MemoryBytes > 0 && cost.PeakBytes > d.MemoryBytes {
		err := proving.MemoryError{Need: cost.PeakBytes, Limit: d.MemoryBytes}
		return nil, fault.CodeNoDevice, err.Error()
	}
	var attached *Attachment
	if g.Attached {
		attached = attachmentOf(g)
		if attached == nil {
			return nil, fault.CodeField, "the grant describes its attached traces wrongly"
		}
		if d.MemoryBytes > 0 && attached.Bytes > d.MemoryBytes {
			err := proving.MemoryError{Need: attached.Bytes, Limit: d.MemoryBytes}
			return nil, fault.CodeNoDevice, err.Error()
		}
	}
	return &Part{
		Job:            [32]byte(g.Job),
		Spec:           sp,
		Device:         d,
		TimeLimit:      time.Duration(max(g.TimeLimitMs, 0)) * time.Millisecond,
		TotalTimeLimit: time.Duration(max(g.TotalTimeLimitMs, 0)) * time.Millisecond,
		Alone:          g.Alone,
		Group:          g.Crew,
		Attached:       attached,
		plan:           g.Plan,
		peakBytes:      max(cost.PeakBytes, int64(g.PeakBytes)),
		predictedTime:  time.Duration(max(g.PredictedMs, 0)) * time.Millisecond,
		preempts:       g.Preempts && !g.Alone && g.Crew == nil,
		cells:          cost.Cells,
		epoch:          g.Epoch,
		fence:          FenceOf(g.Fence),
		grantedAt:      s.cfg.Now(),
	}, "", ""
}

// checkAggregateNode says why the grant for a node of an aggregate is declined, if it is. An import runs no program,
// so it may belong to an earlier set.
func (s *State) checkAggregateNode(sp *spec.Spec, g *internalv1.Grant) (fault.Code, string) {
	kind := jobspec.KindOf(sp)
	wronglySplit := g.Crew != nil && !kind.Splittable
	switch {
	case kind.Key == jobspec.CompiledKey && !bytes.Equal(sp.Fingerprint[:], s.cfg.AggregateSet):
		return fault.CodeAggregateSet, "this worker does not have the programs of the node's set"
	case len(g.ChildProofs) != len(sp.Children) || wronglySplit || g.Attached:
		return fault.CodeField, "the grant for a node must list the proof of each child, and must not be split or attached"
	}
	return "", ""
}

// handleGrant takes a part in, or declines it.
func (s *State) handleGrant(m Message) {
	g, p := m.raw.GetGrant(), m.part
	lease := leaseOr(g.LeaseMs, s.session.Lease)
	if p != nil {
		m.code, m.reason = s.admit(g, p.Device, lease)
	}
	if m.code != "" {
		s.send(declinedMessage(g, m.code, m.reason))
		return
	}
	if s.parts[p.fence] != nil {
		return // known already, or an older lease of it renewed
	}
	p.deadline = s.cfg.Now().Add(lease)
	s.parts[p.fence] = p
	p.Device.queue = append(p.Device.queue, p)
	s.emit(Fetch{p, g})
}

// admit says whether a part may be taken in, and why not. A lease of a job that the device
// has already takes the place of the older one.
func (s *State) admit(g *internalv1.Grant, d *Device, lease time.Duration) (fault.Code, string) {
	f := FenceOf(g.Fence)
	if p := s.parts[f]; p != nil {
		if p.report != nil { // the leader has not heard of it
			s.send(reportMessage(p.report))
		}
		return "", ""
	}
	for _, p := range s.parts {
		if p.Device != d || !bytes.Equal(p.Job[:], g.Job) {
			continue
		}
		if p.fence.Compare(f) > 0 {
			return fault.CodeStaleFence, "the device already has the job with a newer fence"
		}
		if p.Group != nil || g.Crew != nil { // a seat is good in its own crew only
			s.abandon(p)
			break
		}
		if p.epoch != 0 && p.epoch < g.Epoch { // what was made for it may count no more
			s.cfg.Log.Info("part abandoned: it belongs to an earlier key epoch", "fence", p.fence, "epoch", p.epoch, "wanted", g.Epoch)
			s.abandon(p)
			break
		}
		if p.report != nil && p.report.Outcome != internalv1.Outcome_OUTCOME_PROVED {
			s.abandon(p) // The grant is a retry, and the leader would count the repeated report as a second failure.
			break
		}
		p.deadline = s.cfg.Now().Add(lease)
		s.changeFence(p, f)
		if p.report != nil {
			s.send(reportMessage(p.report))
		}
		return "", ""
	}
	isAlone := func(p *Part) bool { return p.Alone }
	switch {
	case d.stuck:
		return fault.CodeNoDevice, reasonStuck
	case s.draining:
		return fault.CodeNoDevice, scheduler.ReasonDraining
	case d.hasPart(isAlone):
		return fault.CodeNoDevice, "the device has a part that needs exclusive use of it"
	case len(d.queue) >= MaxWaiting:
		return fault.CodeOverload, "the device's queue is full"
	}
	return "", ""
}

// declinedMessage is the report of a part that was not taken in. It is sent once: a worker that
// reconnects does not list the part, which says the same.
func declinedMessage(g *internalv1.Grant, code fault.Code, reason string) *internalv1.WorkerMessage {
	return reportMessage(&internalv1.PartReport{
		Job: g.Job, Fence: g.Fence, Device: g.Device,
		Epoch: g.Epoch, Outcome: internalv1.Outcome_OUTCOME_DECLINED, Code: string(code), Reason: sanitizeReason(reason),
	})
}

func reportMessage(r *internalv1.PartReport) *internalv1.WorkerMessage {
	return &internalv1.WorkerMessage{Of: &internalv1.WorkerMessage_Report{Report: r}}
}
