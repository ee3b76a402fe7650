package workerstate

import (
	"bytes"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/scheduler"
)

// The leader gives a worker work by sending a grant: "run this job on that device, under this lease". The worker's
// record of that work is a Part. The lease's ID is the fence, and a later lease has a larger fence.
//
// A grant is handled in two steps, so that the slow checks do not hold the worker's lock:
//
//  1. Parse asks whether this worker could ever run the grant: whether it understands it, and has the memory.
//  2. handleGrant asks whether the device can take it now, and queues the part or tells the leader that it declines.
//
// If either of two fields is set, Parse leaves the check of the proof's memory to the device. Grant.Plan chooses the
// kind of proving key and the mode of proving, and so changes how much the proof needs. Grant.Crew is the group of
// devices that split the proof, each of which holds only some of its shards (ranges of rows).

// Message is a message from the leader, together with the results of Parse.
type Message struct {
	raw *internalv1.LeaderMessage
	// For a grant, either part is set, or code and reason say why the grant is declined.
	part   *Part
	code   fault.Code
	reason string
}

// Parse prepares a message for Receive. It reads only fields that never change, so it needs no lock.
func (s *State) Parse(raw *internalv1.LeaderMessage) Message {
	m := Message{raw: raw}
	if g := raw.GetGrant(); g != nil {
		m.part, m.code, m.reason = s.newPart(g)
	}
	return m
}

// newPart validates a grant and predicts its cost. It returns the part, or the code and reason for declining it.
func (s *State) newPart(g *internalv1.Grant) (*Part, fault.Code, string) {
	d := s.device(g.Device)
	if d == nil {
		return nil, fault.CodeNoDevice, "this worker has no device with that name"
	}
	sp, err := spec.Decode(g.Spec)
	// The spec is the statement to prove. It determines the job's ID, and contains the digest of the witness.
	if id := spec.IDOf(g.Spec); err != nil || !bytes.Equal(g.Job, id[:]) || !bytes.Equal(g.WitnessDigest, sp.Witness[:]) {
		return nil, fault.CodeField, "this version cannot read the job in the grant"
	}
	if !supportsPlan(g.Plan) {
		return nil, fault.CodeField, "this version does not know the plan in the grant"
	}
	if jobspec.KindOf(sp).Recursive {
		if code, reason := s.checkAggregateNode(sp, g); code != "" {
			return nil, code, reason
		}
	}
	cost, code, reason := s.predictCost(g, sp, d)
	if code != "" {
		return nil, code, reason
	}
	// The memory check is left to the device in two cases. A participant of a group holds as many shards as fit, and
	// its device declines if no shard fits. With a plan, the device declines if none of the leader's plans fits.
	deviceDecides := g.Crew != nil || g.Plan != nil
	if !deviceDecides && d.MemoryBytes > 0 && cost.PeakBytes > d.MemoryBytes {
		err := engine.MemoryError{Need: cost.PeakBytes, Limit: d.MemoryBytes}
		return nil, fault.CodeNoDevice, err.Error()
	}
	var attached *Attachment
	// The witness of an attached job comes directly from the program that has submitted it (feed.go).
	if g.Attached {
		attached = attachmentOf(g)
		if attached == nil {
			return nil, fault.CodeField, "the grant describes its attached traces wrongly"
		}
		if d.MemoryBytes > 0 && attached.Bytes > d.MemoryBytes {
			err := engine.MemoryError{Need: attached.Bytes, Limit: d.MemoryBytes}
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
		epoch:          g.Epoch,
		fence:          FenceOf(g.Fence),
		grantedAt:      s.cfg.Now(),
	}, "", ""
}

// predictCost returns this worker's own prediction of a grant's cost, or the code and reason for declining the grant.
// PeakBytes counts only the memory that the worker can predict, which may be none. The grant has the leader's
// prediction too, and newPart takes the larger of the two.
func (s *State) predictCost(g *internalv1.Grant, sp *spec.Spec, d *Device) (cost engine.Cost, _ fault.Code, reason string) {
	// The cost of a job with a registered (user-defined) circuit follows from that circuit, which has not been fetched
	// yet. The device declines such a job if it does not fit.
	if jobspec.KindOf(sp).Key != jobspec.RegisteredKey {
		var err error
		cost, err = s.cfg.Cost(sp, d.Threads)
		if err != nil {
			return engine.Cost{}, fault.CodeFamily, err.Error()
		}
	}
	// A plan says how to make the proof (see plan.go). Config.Cost assumes that the device holds all rows, so for
	// any other plan its PeakBytes is dropped.
	if engine.ModeBits(g.Plan.GetMode()).HoldsPartialLDE() {
		cost.PeakBytes = 0
	}
	group := g.Crew
	switch {
	case group == nil: // The proof is not split.
	case !s.canJoinGroup(group) || group.LogShards > engine.MaxLogShards:
		return engine.Cost{}, fault.CodeField, "this worker cannot take that position in a proving group"
	case group.Open: // Helpers can still join, so only the leader knows this participant's share.
		cost.PeakBytes = 0
	default: // The group is fixed. Assume that this participant holds all shards.
		cost.PeakBytes = engine.ParticipantBytes(cost.PeakBytes, cost.Cells)
	}
	return cost, "", ""
}

// checkAggregateNode returns why the grant for a node of an aggregate (a recursive proof) is declined, or an empty
// code. A node that runs an aggregation program needs this worker's set of programs. A node that only verifies an
// imported proof runs no program, so it may belong to an earlier set.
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

// handleGrant queues the part of a grant and starts to fetch its inputs, or declines the grant. The device may already
// have a part for the job. If that part has fence 7, the grant's fence decides:
//
//	6   the grant is stale, and is declined
//	7   the grant is a repetition, so the part's report is sent again if there is one
//	8   the part moves to fence 8 and keeps its work if it can (canReuseWork), or else is abandoned for the new part
func (s *State) handleGrant(m Message) {
	g, p := m.raw.GetGrant(), m.part
	lease := leaseOr(g.LeaseMs, s.session.Lease)
	if p == nil { // Parse has refused the grant.
		s.send(declinedMessage(g, m.code, m.reason))
		return
	}
	if repeated := s.parts[p.fence]; repeated != nil { // The leader repeats a grant, so it has received no report.
		s.repeatReportIfAny(repeated)
		return
	}
	switch existing := s.partOfJobOn(p.Device, g.Job); {
	case existing == nil:
	case existing.fence.Compare(p.fence) > 0:
		s.send(declinedMessage(g, fault.CodeStaleFence, "the device already has the job with a newer fence"))
		return
	case s.canReuseWork(existing, g):
		existing.deadline = s.cfg.Now().Add(lease)
		s.changeFence(existing, p.fence)
		s.repeatReportIfAny(existing)
		return
	default:
		s.abandon(existing)
	}
	if code, reason := s.checkDeviceAccepts(p.Device); code != "" {
		s.send(declinedMessage(g, code, reason))
		return
	}
	p.deadline = s.cfg.Now().Add(lease)
	s.parts[p.fence] = p
	p.Device.queue = append(p.Device.queue, p)
	s.emit(Fetch{p, g})
}

// partOfJobOn returns the device's part of the job with that ID, or nil.
func (s *State) partOfJobOn(d *Device, job []byte) *Part {
	for _, p := range s.parts {
		if p.Device == d && bytes.Equal(p.Job[:], job) {
			return p
		}
	}
	return nil
}

// repeatReportIfAny sends the report of a part again, if the part has one.
func (s *State) repeatReportIfAny(p *Part) {
	if p.report != nil {
		s.send(reportMessage(p.report))
	}
}

// canReuseWork reports whether a part's work also serves a newer grant of the same job. It logs a change of keys.
func (s *State) canReuseWork(p *Part, g *internalv1.Grant) bool {
	if p.Group != nil || g.Crew != nil { // A participant's work is valid only in its own group.
		return false
	}
	// The epoch counts rotations of circuit keys. A proof made with earlier keys may no longer be accepted.
	if p.epoch != 0 && p.epoch < g.Epoch {
		s.cfg.Log.Info("part abandoned: it belongs to an earlier key epoch", "fence", p.fence, "epoch", p.epoch, "wanted", g.Epoch)
		return false
	}
	// After a failure the grant is a retry, and the leader would count the repeated report as a second failure.
	hasFailed := p.report != nil && p.report.Outcome != internalv1.Outcome_OUTCOME_PROVED
	return !hasFailed
}

// checkDeviceAccepts returns why a device cannot queue another part, or an empty code.
func (s *State) checkDeviceAccepts(d *Device) (fault.Code, string) {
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

// declinedMessage returns the report for a declined grant. It is sent only once. If it is lost with the session, the
// next session's Hello omits the part from its list, which has the same effect.
func declinedMessage(g *internalv1.Grant, code fault.Code, reason string) *internalv1.WorkerMessage {
	return reportMessage(&internalv1.PartReport{
		Job:     g.Job,
		Fence:   g.Fence,
		Device:  g.Device,
		Epoch:   g.Epoch,
		Outcome: internalv1.Outcome_OUTCOME_DECLINED,
		Code:    string(code),
		Reason:  sanitizeReason(reason),
	})
}

func reportMessage(r *internalv1.PartReport) *internalv1.WorkerMessage {
	return &internalv1.WorkerMessage{Of: &internalv1.WorkerMessage_Report{Report: r}}
}
