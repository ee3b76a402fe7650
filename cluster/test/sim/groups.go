package sim

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"rpp-node/cluster/state/fsm"
)

// The workload of Seams.Groups: jobs with a shape, many of which fit no single device, beside whole jobs of all lengths.

const (
	smallestDevice  = 4 << 30
	participantsMax = 16
	// settleTime is how long the workers may need after the repair until all of them take work.
	settleTime = 30 * time.Second
	// idleMost is longer than any rest, lease or wait for a caller.
	idleMost = 3 * time.Minute
)

// drawGroups draws 5 to 20 workers, and tenants of which some have a limit on devices.
func (w *world) drawGroups() *mix {
	m := &mix{
		workers: 5 + w.rng.IntN(16), length: w.between(2*time.Minute, 5*time.Minute), longest: pick(w, []time.Duration{20 * time.Second, 3 * time.Minute}),
		urgent: w.between(6*time.Second, time.Minute), heartbeat: 2 * time.Second, audit: 2 * time.Second, needsAll: true, groups: true,
	}
	for range 2 + w.rng.IntN(3) {
		m.tenants = append(m.tenants, fsm.TenantLimits{Weight: 1 + w.rng.Uint32N(3), Devices: pick(w, []uint32{0, 0, 0, 3, 5, 8})})
	}
	m.setUp = func(w *world) {
		w.sizeGroupWorkers()
		w.addGPUs()
		w.drawOlderWorkers()
		w.swarm.every = m.length / time.Duration(3+w.rng.IntN(20))
		for _, f := range append([]func(*world){
			(*world).crashVoter, (*world).isolateLeader, (*world).transferLeadership, (*world).partition, (*world).cutWorkers, (*world).pauseNode,
			(*world).crashWorker, (*world).slowDevice, (*world).drainWorker, (*world).reclaimWorker, (*world).liftSomething,
		}, groupFaults...) {
			if w.chance(0.6) {
				w.swarm.faults = append(w.swarm.faults, f)
			}
		}
		w.every(w.between(10*time.Second, 40*time.Second), w.submitSplittable)
		w.every(w.between(10*time.Second, time.Minute), func() {
			c := pick(w, w.swarm.oldCircuits)
			for range 1 + w.rng.IntN(m.workers/2) {
				takes := w.between(shortestJob, pick(w, []time.Duration{3 * time.Second, m.longest}))
				w.request(c.tenant, w.nextSpec(1+w.rng.IntN(3), takes, smallestDevice/2).forCircuit(c))
			}
		})
	}
	return m
}

// sizeGroupWorkers gives the workers their memory, a second device for some, and liars.
func (w *world) sizeGroupWorkers() {
	liars := pick(w, []float64{0, 0.1, 0.2})
	if w.seams.Hiding {
		liars += 0.2
	}
	for _, o := range w.workers {
		o.slots, o.pauses = nil, w.chance(0.6)
		for k := range pick(w, []int{1, 1, 1, 1, 2}) {
			s := &slot{name: o.name + "/" + strconv.Itoa(k), memory: smallestDevice << pick(w, []int{0, 1, 1, 2}), rate: middleRate * (0.6 + w.rng.Float64()), slow: 1}
			s.liar = w.chance(liars)
			if s.liar {
				s.faults.flip = pick(w, []float64{0.3, 1})
			}
			o.slots = append(o.slots, s)
		}
	}
}

// drawOlderWorkers lets some runs be in the middle of an upgrade, which the repair completes.
func (w *world) drawOlderWorkers() {
	if w.chance(0.2) {
		for _, o := range someOf(w, w.workers) {
			o.build = olderBuild
		}
	}
}

// memories lists the memory of every CPU device. A GPU holds no share of a proof that it cannot hold whole.
func (w *world) memories() (list []uint64) {
	for _, o := range w.workers {
		for _, s := range o.slots {
			if !s.gpu {
				list = append(list, uint64(s.memory))
			}
		}
	}
	return list
}

// maxBlocks is how many blocks of the job a device with that memory holds.
func (s *spec) maxBlocks(memory uint64) int {
	h := s.demand.SplitProfile
	return int(min((memory-min(memory, h.BaseBytes))/h.BlockBytes, uint64(h.Blocks)))
}

// groupHolds tells whether a group of at most so many of these devices holds the job. Zero is no limit.
func (s *spec) groupHolds(memories []uint64, most int) bool {
	most = lowest(participantsMax, most, int(s.workersMax))
	if !s.hasSplitProfile() || min(most, len(memories)) < 2 {
		return false
	}
	memories, total := slices.Sorted(slices.Values(memories)), 0
	for _, memory := range memories[max(len(memories)-most, 0):] {
		total += min(s.maxBlocks(memory), int(s.demand.SplitProfile.Blocks)-1)
	}
	return total >= int(s.demand.SplitProfile.Blocks)
}

// lowest is the strictest of some limits, of which zero is no limit.
func lowest(first int, others ...int) int {
	return slices.Min(append(remove(others, 0), first))
}

func (s *spec) hasSplitProfile() bool { return s.demand.SplitProfile.Blocks > 0 }

// setSplitProfile divides a job into blocks that need so much memory together.
func (s *spec) setSplitProfile(blocks uint8, bytes uint64) {
	h := fsm.StoredSplitProfile{Blocks: blocks, BaseBytes: 1 << 29, BlockBytes: bytes / uint64(blocks), Repeated: fsm.WholeTime / 20, Extension: fsm.WholeTime / 2, WireBytes: 1 << 20}
	if s.statement.Attached {
		h.BaseBytes += s.statement.WitnessBytes
	}
	s.demand.SplitProfile, s.demand.MemoryBytes = h, h.BaseBytes+bytes
}

// submitSplittable submits a job with a shape. If nothing in the cluster can ever hold it, its tenant cancels it in the end.
func (w *world) submitSplittable() {
	at := w.rng.IntN(len(w.mixed.tenants))
	c, limit := w.swarm.oldCircuits[at], int(w.mixed.tenants[at].Devices)
	s := w.nextSpec(pick(w, []int{0, 1, 2, 3, 3, 3}), w.between(3*time.Second, pick(w, []time.Duration{13 * time.Second, 4 * time.Minute, 8 * time.Minute})), 0).forCircuit(c)
	if w.chance(0.4) {
		s = s.attached()
		s.statement.WitnessBytes = 1 << 28
	}
	s.workersMax = pick(w, []uint8{0, 0, 0, 0, 1, 2, 3, 6})
	holds := func() bool {
		return s.demand.MemoryBytes <= w.largestMemory() || s.groupHolds(w.memories(), limit)
	}
	for tries := 0; tries == 0 || tries < 3 && !holds(); tries++ {
		s.setSplitProfile(2<<w.rng.IntN(5), pick(w, []uint64{2, 6, 12, 17, 20, 24, 32, 48, 64})<<30)
	}
	w.mayBeFrugal(s)
	q := w.request(c.tenant, s)
	if !holds() {
		w.client.after(w.swarm.healAt-w.now+clientTries*(clientTimeout+time.Second), func() { w.cancel(q, clientTries) })
	}
}

// probeGroups asks for two jobs at once, each of which needs as much of the cluster as a group can have. Both must be released.
func (w *world) probeGroups() {
	for i := range 2 {
		s := newSpec(fmt.Sprint("group-probe-", i), good, byte(110+i), 3, 20*middleRate, 0)
		for gib := uint64(128); gib == 128 || !s.groupHolds(w.memories(), 0); gib-- {
			s.setSplitProfile(32, (gib-1)<<30)
		}
		q := &request{tenant: fmt.Sprint("probe-", i), key: key(i), spec: s, neverGivesUp: true}
		w.addSpec(s)
		w.requests = append(w.requests, q)
		w.client.after(settleTime, func() { w.submit(q) })
	}
}

// deadlocked tells whether all devices have been idle for a long time after the repair. The run then ends, and its jobs count as stuck.
func (w *world) deadlocked() bool {
	return w.seams.Groups && w.now-max(w.swarm.healAt, w.lastWork) > idleMost && !slices.ContainsFunc(w.workers, func(o *worker) bool {
		return slices.ContainsFunc(o.slots, func(s *slot) bool { return s.working != nil })
	})
}
