package scheduler

import (
	"fmt"
	"slices"
	"time"
)

// This file predicts, for the capacity planner, what a cluster would do with a job. It builds a Scheduler with
// idle, equal workers, submits the job and reads the grant, so that the answer follows the real placement rules.
//
// A proof that is split over a group of devices is cut into shards, which are ranges of its rows. A block is a run of
// shards that a device must hold as a whole, usually one coset. A cut says how many shards each device gets.
// A group is open if devices may join it while it runs.

// Forecast describes how an idle cluster would prove one job.
type Forecast struct {
	Devices int // the number of devices that work on the job; 1 if it is not split
	// Shards is the number of shards, and MostShards is the largest number on one device.
	Shards, MostShards int
	// MemoryBytes is the most that one of the devices needs.
	MemoryBytes uint64
	// Computing is the time for which the slowest device computes, as a fraction of one device's time for the whole
	// proof in normal (not frugal) mode. It can exceed 1.
	Computing float64
	// Wire is the time of the network transfers. It excludes the transfer of the witness to the first device, which
	// also depends on the sender.
	Wire time.Duration
	// Frugal is true if one device begins the proof in frugal mode, which recomputes rows to save memory. Any other
	// devices join it later, and their transfers are included in Computing.
	Frugal bool
}

// ForecastOn places a job on the given number of idle workers. Each worker has one device like offer, and links of
// Config.SplitBandwidth. It returns false if neither a device nor a group can hold the job. The configuration must be
// valid.
func ForecastOn(c Config, spec Job, offer Device, workers int) (Forecast, bool) {
	s := idleCluster(c, spec.Level, offer, workers)
	now := s.now
	spec.Accepted = now
	// A job whose client sends the witness is granted only once that client, its caller, has been seen.
	for _, a := range append(s.Step(now, JobAccepted{Job: spec}), s.Step(now, CallerSeen{Job: spec.ID})...) {
		if g, ok := a.(Grant); ok {
			return s.forecastOf(g), true
		}
	}
	return Forecast{}, false
}

// NeedOn returns what a job needs of workers that each have one device like offer. It assumes as many workers as the
// largest group can have, so further workers would remove none of the obstacles in the result.
func NeedOn(c Config, spec Job, offer Device) Need {
	spec.normalize()
	return idleCluster(c, spec.Level, offer, ParticipantsMax).groups.need(&spec)
}

// idleCluster returns a scheduler with idle, trusted workers that each have one device like offer. It grants at once.
func idleCluster(c Config, level uint32, offer Device, workers int) *Scheduler {
	// Skip the waits of a new leader, and believe the speeds that the devices claim.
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

// forecastOf derives the forecast from the job's first grant.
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
	// An open group has smaller shards than the planned cut, and each further shard costs some serial time.
	furtherShards := slices.Max(g.cut.refined(grant.Division.LogShards).Shares) - slices.Max(g.cut.Shares)
	wire := clampDuration((s.groups.downloadSeconds(j, len(devices)-1) + s.groups.quotientSeconds(j, devices)) * 1e9)
	computing := g.cut.Time*devices[0].slowdown(j) + j.SerialOn(devices[0].threads).PerShard*float64(furtherShards)
	return Forecast{
		Devices: len(devices), Shards: 1 << g.cut.LogShards, MostShards: slices.Max(g.cut.Shares),
		MemoryBytes: j.memberSplitProfile(j.memberPlan(devices[0], false), devices[0]).ParticipantBytesOf(g.cut, 1), Computing: computing, Wire: wire,
	}
}

// forecastAlone returns the forecast for a proof that begins on one device. If it begins in frugal mode, the other
// devices lack the memory for a new group, but they may still join the running proof.
func (s *Scheduler) forecastAlone(l *lease) Forecast {
	j, d := l.job, l.device
	f := Forecast{Devices: 1, Shards: 1, MostShards: 1, MemoryBytes: j.bytesOn(d), Computing: d.slowdown(j), Frugal: d.slowdown(j) > 1}
	if l.isInOpenGroup() {
		f.Computing *= l.group.timeFraction
	}
	if !l.isFrugal() {
		return f
	}
	// Treat the proof as just begun, and ask which devices would join it.
	l.startClock(s.now, d.predictRunTime(j))
	// A join saves no time until the device has extended its initialShards (see predictWarmUp). In frugal mode, it
	// extends one block at a time, so only the shards of one block count.
	l.initialShards /= j.SplitProfile.Blocks
	g := s.groups.bestGrowth(l, s.devices, ParticipantsMax)
	if g == nil {
		return f
	}
	return Forecast{
		Devices: len(g.devices), Shards: 1 << g.cut.LogShards, MostShards: slices.Max(g.cut.Shares), MemoryBytes: l.peakBytes,
		Computing: f.Computing * (1 - float64(g.gain)/float64(l.predicted)), Frugal: true,
	}
}

// Valid reports whether the scheduler can split a job with this profile.
func (h SplitProfile) Valid() bool { return h.validOrZero().Blocks > 0 }

// EvenCut returns the Cut for the given number of equal devices, each of which has the memory for all blocks. The
// profile must be valid, and the number must be from 1 to ParticipantsMax.
func (h SplitProfile) EvenCut(devices int) Cut {
	c, _ := h.Cut(slices.Repeat([]Member{{MaxBlocks: h.Blocks, Slowness: 1}}, devices))
	return c
}

// ParticipantBytesOf returns the most memory that a participant of the cut needs with the given number of threads. A
// participant holds every block that its shards touch. For example, with 4 shards per block, shards 3 to 5 need 2
// blocks.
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
