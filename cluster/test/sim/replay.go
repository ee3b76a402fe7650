package sim

import (
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// Arrival is a job for Replay.
type Arrival struct {
	At           time.Duration
	Takes        time.Duration // on one worker
	Class        scheduler.Class
	SplitProfile fsm.StoredSplitProfile // zero for a job that cannot be split
}

// The speed and memory of each worker of Replay.
const (
	ReplayRate  = middleRate
	ReplayBytes = 2 * deviceMemory
)

// Replay runs one tenant's jobs on equal workers without faults, so that other models can be compared with the simulator.
// Each worker takes work from its entry in readyAt. It returns the jobs' latencies in ascending order, and the broken rules.
func Replay(readyAt []time.Duration, jobs []Arrival) (latencies []time.Duration, violations []string) {
	const begins = 20 * time.Second // when the leader no longer waits for workers
	m := &mix{
		workers: len(readyAt), voters: 1, needsAll: true, tenants: []fsm.TenantLimits{{Weight: 1}},
		urgent: 10_000 * time.Hour, heartbeat: 3 * time.Second, audit: 20 * time.Second,
	}
	for _, j := range jobs {
		m.length = max(m.length, begins+j.At+j.Takes+time.Minute)
	}
	m.setUp = func(w *world) {
		w.config.SplitCells = scheduler.DefaultConfig().SplitCells
		w.noise = 0
		for i, o := range w.workers {
			o.slots[0].memory = ReplayBytes
			o.slots[0].rate = ReplayRate
			if readyAt[i] > 0 {
				w.client.after(begins/2, func() { w.operate(&fsm.Drain{NodeID: o.nodeID, Draining: true}) })
				w.client.after(begins+readyAt[i], func() { w.operate(&fsm.Drain{NodeID: o.nodeID}) })
			}
		}
		for _, j := range jobs {
			w.client.after(begins+j.At, func() {
				s := w.nextSpec(int(j.Class), j.Takes, j.MemoryBytes()).forCircuit(w.swarm.oldCircuits[0])
				s.demand.SplitProfile = j.SplitProfile
				w.request(greedyName(0), s)
			})
		}
	}
	o := Run(0, Seams{mixed: m}, nil)
	return o.ledger.waits(func(s *spec) bool { return s.circuit != nil }, func(s *spec) time.Duration { return s.released }), o.Violations
}

// MemoryBytes is the memory of the job's whole proof.
func (a Arrival) MemoryBytes() uint64 {
	return max(a.SplitProfile.BaseBytes+uint64(a.SplitProfile.Blocks)*a.SplitProfile.BlockBytes, 1<<20)
}
