package workerstate

import (
	"maps"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

// A part is a device's work on one job. The worker holds it under a lease, whose ID is called a fence. The leader ends
// a lease unless the worker's heartbeats keep listing it, so a heartbeat must never wait for the lock of the State:
//
//  1. State.Effects publishes an immutable snapshot of the State.
//  2. Session.QueueHeartbeat builds a heartbeat from the latest snapshot and from the parts' atomic progress counters.
//  3. Session.ackHeartbeat matches the leader's answer with the heartbeat that was sent.

// snapshot is a copy of the fields of State that a heartbeat needs. It never changes once it is published.
type snapshot struct {
	devices   []deviceSnapshot
	parts     []fencedPart // the waiting and running parts
	draining  bool
	reclaimAt time.Time
	relayTime float64
}

// deviceSnapshot is the state of one device in a snapshot.
type deviceSnapshot struct {
	*Device
	runningFence *Fence // nil if no part runs
	part         *Part  // the part of runningFence
	// stopping is a helper of a split proof that has been told to stop but still runs, and whose work a queued part of the
	// same job will continue (see takeover.go). It is usually nil.
	stopping *Part
	runClock
	unreached []uint32 // the ranks in its group that the running part could not connect to
	waiting   []Fence  // the queued parts, and an urgent part that runs while the running part is paused
	fed       []Fence  // the parts that have, or will inherit, a witness sent directly by the submitting program
	// queued has the queued parts themselves, so that a heartbeat can report how much of their witnesses has arrived.
	queued []fencedPart
}

// snapshot copies the current state for the heartbeats.
func (s *State) snapshot() *snapshot {
	snap := &snapshot{draining: s.draining, reclaimAt: s.reclaimAt, relayTime: s.relayTime}
	for _, dev := range s.Devices {
		snap.addDevice(dev)
	}
	return snap
}

// addDevice adds a device and its parts to a snapshot that is not published yet.
func (s *snapshot) addDevice(dev *Device) {
	d := deviceSnapshot{Device: dev}
	// A device can have two started parts: the running one, and an urgent part (the preemptor) for which that is paused.
	// A heartbeat can list only one as running, so it lists the second as waiting (see preemptor.go).
	for _, p := range [...]*Part{dev.running, dev.preemptor} {
		if p == nil || p.abandoned { // An abandoned part has been told to stop, so its lease is not renewed.
			continue
		}
		f := p.fence
		s.parts = append(s.parts, fencedPart{p, f})
		if d.runningFence == nil {
			d.runningFence, d.part = &f, p
			d.runClock, d.unreached = p.runClock, p.unreached
		} else {
			d.waiting = append(d.waiting, f)
		}
		if p.hasWitness() {
			d.fed = append(d.fed, f)
		}
	}
	for _, p := range dev.queue {
		s.parts = append(s.parts, fencedPart{p, p.fence})
		if p.takesOverStoppedHelper() {
			d.stopping = dev.running
		}
		d.queued = append(d.queued, fencedPart{p, p.fence})
		d.waiting = append(d.waiting, p.fence)
		if p.hasWitness() {
			d.fed = append(d.fed, p.fence)
		}
	}
	s.devices = append(s.devices, d)
}

// fences returns the leases that a heartbeat from this snapshot lists.
func (s *snapshot) fences() []Fence {
	var list []Fence
	for _, d := range s.devices {
		if d.runningFence != nil {
			list = append(list, *d.runningFence)
		}
		list = append(list, d.waiting...)
	}
	return list
}

// message builds a heartbeat from the snapshot and from the current values of the progress counters.
func (s *snapshot) message(sequence uint64, now time.Time) *internalv1.WorkerMessage {
	h := &internalv1.Heartbeat{Sequence: sequence, Draining: s.draining, RelayNsPerByte: s.relayTime}
	if !s.reclaimAt.IsZero() {
		h.ReclaimMs = s.reclaimAt.UnixMilli()
	}
	for _, d := range s.devices {
		h.Devices = append(h.Devices, d.message(now))
	}
	return &internalv1.WorkerMessage{Of: &internalv1.WorkerMessage_Heartbeat{Heartbeat: h}}
}

// message builds the device's entry in a heartbeat.
func (d *deviceSnapshot) message(now time.Time) *internalv1.DeviceState {
	m := &internalv1.DeviceState{Name: d.Name, ResidentBytes: uint64(max(d.ResidentBytes.Load(), 0))}
	if d.runningFence != nil {
		m.Running = d.runningFence.Message()
		m.RunningMs = d.elapsed(now).Milliseconds()
		if d.part.Group.GetOpen() { // An open group is one that helpers can join. Pulses counts signs of life.
			m.Pulses = d.part.Pulses.Load()
		}
		m.Awaited = d.part.AwaitedRank.Load()
		m.Unreached = d.unreached
		d.part.describeStep(m, d.runClock, now)
		if stage := d.Stage.Load(); stage != nil {
			m.Stage = *stage
		}
		m.Work = d.part.proofProgress.Load().message(now)
		m.Key = d.part.keyProgress.Load().message(now)
	} else if d.stopping != nil {
		// The waiting part will inherit this work, so report its progress although no part is listed as running.
		m.Key, m.Steps = d.stopping.keyProgress.Load().message(now), d.stopping.Steps()
	}
	for _, p := range d.queued {
		p.describeWitness(m)
	}
	for _, f := range d.waiting {
		m.Waiting = append(m.Waiting, f.Message())
	}
	for _, f := range d.fed {
		m.Fed = append(m.Fed, f.Message())
	}
	return m
}

// sentHeartbeat remembers a heartbeat until the leader answers it.
type sentHeartbeat struct {
	sentAt time.Time
	fences []Fence
	steps  map[Fence]int // for each part, how many timeline steps the leader has once this heartbeat has arrived
}

// QueueHeartbeat builds a heartbeat, which Session.Next will return for sending. The heartbeat overtakes all queued
// messages, and replaces an earlier heartbeat that has not been sent yet.
func (s *Session) QueueHeartbeat(now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	current := s.snapshot.Load() // under the lock, so that a later heartbeat never has an older snapshot
	s.heartbeatSequence++
	delete(s.unanswered, s.heartbeatSequence-maxUnansweredHeartbeats)
	s.pendingHeartbeat = current.message(s.heartbeatSequence, now)
	steps := current.addSteps(s.pendingHeartbeat.GetHeartbeat(), s.ackedSteps, now)
	s.unanswered[s.heartbeatSequence] = sentHeartbeat{now, current.fences(), steps}
}

// ackHeartbeat returns the heartbeat that the leader has answered, if it is still remembered, and forgets it and all
// earlier heartbeats.
func (s *Session) ackHeartbeat(sequence uint64) (sentHeartbeat, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	sent, ok := s.unanswered[sequence]
	if ok {
		s.ackedSteps = sent.steps
	}
	maps.DeleteFunc(s.unanswered, func(n uint64, _ sentHeartbeat) bool { return n <= sequence })
	return sent, ok
}

// listQueuedReports adds the leases of the queued reports to a heartbeat that goes ahead of them. Otherwise the leader
// would end those leases, discard the reports (the parts' results), and have the jobs proved again.
//
// A large report may still be in transit after it has left the queue. Package pacing, which knows when the report has
// arrived, adds its lease to the heartbeats during that time.
func listQueuedReports(h *internalv1.Heartbeat, queue []*internalv1.WorkerMessage) {
	for _, m := range queue {
		for _, d := range h.Devices {
			if r := m.GetReport(); r != nil && r.Device == d.Name {
				d.Waiting = append(d.Waiting, r.Fence)
			}
		}
	}
}
