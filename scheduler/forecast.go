package scheduler

import (
	"fmt"
	"slices"
	"time"
)

// Forecast is what an idle cluster would do with one job.
type Forecast struct {
	Devices int // that work on the job; 1 if it stays whole
	// Shards is the number of shards, and MostShards is the largest number on one device.
	Shards, MostShards int
	// MemoryBytes is the most that one of the devices needs.
	MemoryBytes uint64
	// Computing is the fraction of the whole proof's time in normal mode for which the slowest device computes.
	Computing float64
	// Wire is the time of the transfers, except that of the witness to the first device, which also depends on its sender.
	Wire time.Duration
	// Frugal says that one device begins the proof in frugal mode. Any other devices join it, and their transfers count as computing.
	Frugal bool
}

// ForecastOn places a job on so many idle workers that each offer one such device, and whose links were measured at
// Config.SplitBandwidth. It reports false if neither a device nor a group holds the job. The configuration must be valid.
func ForecastOn(c Config, spec Job, offer Device, workers int) (Forecast, bool) {
	s := idleCluster(c, spec.Level, offer, workers)
	now := s.now
	spec.Accepted = now
	for _, a := range append(s.Step(now, JobAccepted{Job: spec}), s.Step(now, CallerSeen{Job: spec.ID})...) {
		if g, ok := a.(Grant); ok {
			return s.forecastOf(g), true
		}
	}
	return Forecast{}, false
}

// NeedOn states what a job needs of workers that each offer one such device. It judges the largest number of workers
// that a group can have, so the obstacles are those that no further worker removes.
func NeedOn(c Config, spec Job, offer Device) Need {
	spec.normalize()
	return idleCluster(c, spec.Level, offer, ParticipantsMax).groups.need(&spec)
}

func idleCluster(c Config, level uint32, offer Device, workers int) *Scheduler {
	c.HoldOff = 0
	c.JoinGrace = 0
	c.TrustClaims = true
	s := New(c, 1, time.Unix(1e9, 0))
	for i := range workers {
		id := WorkerID(fmt.Sprintf("%04d", i))
		offer.ID = DeviceID(id + "/0")
		s.Step(s.now, WorkerJoined{Worker: id, Build: c.Build, Level: level, Plans: AllPlans, Devices: []Device{offer}})
		s.groups.recordLinkRate(s.workers[id], c.SplitBandwidth)
	}
	return s
}

func (s *Scheduler) forecastOf(grant Grant) Forecast {
	j := s.jobs[grant.Job]
	if len(grant.Participants) <= 1 {
		return s.forecastAlone(s.leases[grant.Fence])
	}
	var devices []*device
	for _, participant := range grant.Participants {
		devices = append(devices, s.deviceByID[participant.Device])
	}
	g := s.groups.planGroup(j, devices)
	further := slices.Max(g.cut.refined(grant.Division.LogShards).Shares) - slices.Max(g.cut.Shares) // An open group has smaller shards.
	wire := clampDuration((s.groups.downloadSeconds(j, len(devices)-1) + s.groups.quotientSeconds(j, devices)) * 1e9)
	computing := g.cut.Time*devices[0].slowdown(j) + j.SerialOn(devices[0].threads).PerShard*float64(further)
	return Forecast{
		Devices: len(devices), Shards: 1 << g.cut.LogShards, MostShards: slices.Max(g.cut.Shares),
		MemoryBytes: j.memberSplitProfile(j.memberPlan(devices[0], false), devices[0]).ParticipantBytesOf(g.cut, 1), Computing: computing, Wire: wire,
	}
}

// forecastAlone is for a proof that begins on one device. Devices that lack the memory for a new group can still join it.
func (s *Scheduler) forecastAlone(l *lease) Forecast {
	j, d := l.job, l.device
	f := Forecast{Devices: 1, Shards: 1, MostShards: 1, MemoryBytes: j.bytesOn(d), Computing: d.slowdown(j), Frugal: d.slowdown(j) > 1}
	if l.isInOpenGroup() {
		f.Computing *= l.group.timeFraction
	}
	if !l.isFrugal() {
		return f
	}
	l.startClock(s.now, d.predictRunTime(j))
	l.initialShards /= j.SplitProfile.Blocks // It extends one block at a time, so joiners do not wait for its other blocks.
	g := s.groups.bestGrowth(l, s.devices, ParticipantsMax)
	if g == nil {
		return f
	}
	return Forecast{
		Devices: len(g.devices), Shards: 1 << g.cut.LogShards, MostShards: slices.Max(g.cut.Shares), MemoryBytes: l.peakBytes,
		Computing: f.Computing * (1 - float64(g.gain)/float64(l.predicted)), Frugal: true,
	}
}

// Valid tells whether the scheduler can split a job of this shape.
func (h SplitProfile) Valid() bool { return h.validOrZero().Blocks > 0 }

// EvenCut is Cut for so many equal devices, each of which has room for all blocks. The shape must be valid, and the
// number must be from 1 to ParticipantsMax.
func (h SplitProfile) EvenCut(devices int) Cut {
	c, _ := h.Cut(slices.Repeat([]Member{{MaxBlocks: h.Blocks, Slowness: 1}}, devices))
	return c
}

// ParticipantBytesOf is the most memory that a member of the cut needs with so many threads.
func (h SplitProfile) ParticipantBytesOf(c Cut, threads int) uint64 {
	perBlock := (1 << c.LogShards) / h.Blocks
	first := 0
	blocks := 0
	for _, n := range c.Shares {
		blocks = max(blocks, (first+n-1)/perBlock-first/perBlock+1)
		first += n
	}
	return h.Bytes(blocks, threads)
}
