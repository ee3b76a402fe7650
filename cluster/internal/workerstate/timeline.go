package workerstate

import (
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/recording/timeline"
)

// A timeline lists the timed steps of a part (a device's work on one job): fetching, waiting, and the steps that the
// device reports. Heartbeats carry the ended steps that the leader has not acknowledged, and the steps in progress.

// partTimeline has a part's steps so far, with times since the leader granted the part. Neither it nor its steps change
// once it is stored, because heartbeats read it without a lock. An update stores a new partTimeline instead: the State
// does so until the part runs, and afterwards the goroutine that runs the part.
type partTimeline struct {
	ended, inProgress []*internalv1.PartStep
}

// fencedPart is a part with the fence (lease ID) that it had when a snapshot was taken.
type fencedPart struct {
	*Part
	fence Fence
}

// sinceGrant returns the microseconds from the part's grant to t.
func (p *Part) sinceGrant(t time.Time) uint64 {
	return uint64(max(t.Sub(p.grantedAt).Microseconds(), 0))
}

// recordWaitSteps stores the first two steps: the fetch, which has ended, and the wait for the device, which ends when
// the part runs.
func (p *Part) recordWaitSteps() {
	fetched := p.sinceGrant(p.fetchedAt)
	t := &partTimeline{ended: []*internalv1.PartStep{{Name: timeline.Fetch, TookUs: fetched}}}
	wait := &internalv1.PartStep{Name: timeline.Wait, StartUs: fetched}
	if p.phase == waiting {
		t.inProgress = append(t.inProgress, wait)
	} else {
		wait.TookUs = max(p.sinceGrant(p.startedAt), fetched) - fetched
		t.ended = append(t.ended, wait)
	}
	p.timeline.Store(t)
}

// AddSteps adds the steps that the part's device reports. The device counts from the start of its task, so AddSteps
// shifts the times in m to count from the grant, and keeps m's steps. For example, if the grant came 5 s ago and the
// task began 2 s ago (m.AgeUs), every step moves by 3 s. Only the goroutine that runs the part may call AddSteps.
func (p *Part) AddSteps(m *internalv1.PartSteps, now time.Time) {
	if p.taskOffsetUs == nil { // All reports use one offset, so that adjacent steps stay adjacent.
		age := p.sinceGrant(now)
		p.taskOffsetUs = new(age - min(m.AgeUs, age))
	}
	for _, steps := range [][]*internalv1.PartStep{m.Ended, m.UnderWay} {
		for _, s := range steps {
			s.StartUs += *p.taskOffsetUs
		}
	}
	// Appending leaves the elements that readers of the old timeline see unchanged. Steps beyond maxPartSteps are dropped.
	ended := p.timeline.Load().ended
	ended = append(ended, m.Ended[:min(len(m.Ended), maxPartSteps-len(ended))]...)
	p.timeline.Store(&partTimeline{ended, m.UnderWay})
}

// fetchingTimeline is the timeline of every part that waits for its inputs.
var fetchingTimeline = &partTimeline{inProgress: []*internalv1.PartStep{{Name: timeline.Fetch}}}

// addSteps gives a heartbeat the steps that the leader has not acknowledged yet, as far as they fit. It returns how many
// ended steps of each part the leader has after that heartbeat. acked has those counts for the acknowledged heartbeats.
func (s *snapshot) addSteps(h *internalv1.Heartbeat, acked map[Fence]int, now time.Time) map[Fence]int {
	if len(s.parts) == 0 {
		return nil
	}
	sent, stepsLeft := make(map[Fence]int, len(s.parts)), maxHeartbeatSteps
	for _, p := range s.parts {
		t := p.timeline.Load()
		if t == nil {
			t = fetchingTimeline
		}
		first := min(acked[p.fence], len(t.ended))
		last := min(first+stepsLeft, len(t.ended))
		h.Parts = append(h.Parts, &internalv1.PartSteps{
			Fence: p.fence.Message(), AgeUs: p.sinceGrant(now), First: uint32(first),
			Ended: t.ended[first:last:last], UnderWay: t.inProgress, More: last < len(t.ended),
		})
		sent[p.fence] = last
		stepsLeft -= last - first
	}
	return sent
}
