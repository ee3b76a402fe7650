package sim

import (
	"slices"
	"time"

	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/state/jobplan"
	"rpp-node/prover/engine"
	"rpp-node/scheduler"
	"rpp-node/scheduler/costmodel"
	"rpp-node/scheduler/splitmodel"
)

// Some runs with Seams.Groups or Seams.Mixed have GPUs and frugal proofs.

const (
	// variedEvery is the distance between the seeds of those runs.
	variedEvery = 4
	// A GPU has two slots. A part that needs more than gpuShare runs on the first slot, and has the GPU to itself.
	gpuShare = 4 << 30
	// A frugal proof needs a fraction of the memory. Its coordinator needs a larger fraction of the memory of all blocks.
	frugalDivisor, openDivisor = 4, 3
)

// addGPUs replaces the devices of some workers by a GPU. The first three workers keep their CPUs.
func (w *world) addGPUs() {
	for i, o := range w.workers {
		if w.varied && i >= 3 && w.chance(0.4) {
			rate := middleRate * (1 + 3*w.rng.Float64())
			o.slots = []*slot{
				{name: o.name + "/0", gpu: true, memory: 2 * gpuShare, rate: rate, slow: 1},
				{name: o.name + "/1", gpu: true, memory: gpuShare, rate: rate, slow: 1},
			}
		}
	}
}

func (w *worker) infoOf(s *slot) workerstate.Info {
	if s.gpu {
		return workerstate.Info{Name: s.name, Kind: "cuda:0", Threads: 1, MemoryBytes: s.memory, ShareBytes: gpuShare, IsExtraSlot: s != w.slots[0]}
	}
	return workerstate.Info{Name: s.name, Kind: "cpu", Threads: 1, MemoryBytes: s.memory, CanPause: w.pauses}
}

// neighbour returns the part that the other slot of a GPU runs, or nil.
func (w *worker) neighbour(s *slot) *workerstate.Part {
	for _, other := range w.slots {
		if s.gpu && other != s {
			return other.working
		}
	}
	return nil
}

// blocked reports whether a part with that memory could not begin on a slot, because of the other slot's part.
func (w *worker) blocked(s *slot, memory uint64) bool {
	p := w.neighbour(s)
	return p != nil && (p.Exclusive() || memory > gpuShare)
}

// addsGPU reports whether an idle slot could begin a part of the job now, on a GPU that neither the job nor the chosen slots have.
func (w *worker) addsGPU(s *slot, sp *spec, chosen []*slot) bool {
	memory := sp.demand.MemoryBytes
	if !sp.hasSplitProfile() {
		memory = uint64(engine.ParticipantBytes(int64(memory), sp.demand.Cells))
	}
	if p := w.neighbour(s); w.blocked(s, memory) || p != nil && p.Job == sp.id {
		return false
	}
	return !slices.ContainsFunc(chosen, func(other *slot) bool { return slices.Contains(w.slots, other) })
}

// checkGPU says that a slot gets no part while a long part has its GPU to itself.
func (s *watch) checkGPU(g scheduler.Grant) {
	w := s.t.w
	o := s.t.joined[g.Worker]
	d := s.slot(g.Device)
	if !d.gpu {
		return
	}
	w.hit(seenGPUGrant)
	p := o.neighbour(d)
	if p == nil || !p.Exclusive() || s.device(scheduler.DeviceID(p.Device.Name)).Running != p.Job {
		return
	}
	if ran := w.now - o.slots[p.Device.Index].since; ran > w.config.JoinGrace+w.config.Lease {
		w.violate("%s: %s gets job %x, though job %x has had its GPU for %v", s.t.v.name, g.Device, g.Job[:4], p.Job[:4], ran)
	}
}

// mayBeFrugal admits some of the jobs that fit no device with the memory of frugal mode, as leaderstate.Term.FitMemory does.
func (w *world) mayBeFrugal(s *spec) {
	if w.varied && s.demand.MemoryBytes > w.largestMemory() && w.chance(0.4) {
		s.frugal = true
		s.demand.MemoryBytes = max(s.demand.MemoryBytes/frugalDivisor, 2*gpuShare+1) // It stays too large for a GPU.
	}
}

// frugalTime is the time of a whole proof, given its time in normal mode.
func (w *world) frugalTime(s *spec, normal time.Duration) time.Duration {
	if !s.frugal {
		return normal
	}
	w.hit(seenFrugal)
	return splitmodel.FrugalTime(normal)
}

// plans is what a leader derives from the job's circuit. The scheduler takes all other plans from the job's record.
func (s *spec) plans() costmodel.Plans {
	if !s.frugal {
		return nil
	}
	const frugalSlowdown = 1.3
	h := jobplan.SchedulerSplitProfile(s.demand.SplitProfile)
	coordinator := costmodel.DevicePlan{Use: costmodel.AsFrugalCoordinator}
	for threads := 1; threads <= engine.PlannedWorkers; threads++ {
		coordinator.HostBytes = append(coordinator.HostBytes, h.Bytes(0, threads)+s.frugalBlocksBytes())
	}
	return costmodel.Plans{
		{HostBytes: []uint64{max(h.Bytes(h.Blocks, 1), s.demand.MemoryBytes)}},
		{HostBytes: []uint64{s.demand.MemoryBytes}, TakesWitness: true, Slowdown: frugalSlowdown},
		coordinator,
	}
}

// frugalBlocksBytes is what a frugal coordinator needs in place of its blocks.
func (s *spec) frugalBlocksBytes() uint64 {
	h := s.demand.SplitProfile
	return max(uint64(h.Blocks)*h.BlockBytes/openDivisor, h.BlockBytes)
}

// closedOn reports whether the device has only the memory for a frugal proof that nobody can join.
func (s *spec) closedOn(d *slot) bool {
	return s.frugal && uint64(d.memory) < s.demand.SplitProfile.BaseBytes+s.frugalBlocksBytes()
}

func (w *world) largestMemory() (most uint64) {
	for _, o := range w.workers {
		for _, s := range o.slots {
			most = max(most, uint64(s.memory))
		}
	}
	return most
}
