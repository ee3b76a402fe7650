package scheduler

import (
	"fmt"
	"slices"
	"time"

	"rpp-node/scheduler/costmodel"
)

// The capacity planner asks questions such as "how long would this job take on four such machines?". A separate formula
// could disagree with the real placement rules, so ForecastOn runs those rules: it builds a throwaway Scheduler with
// idle, equal workers, submits the job and reads the grant. A grant has one of three outcomes:
//
//   - A group of devices splits the proof from the start (forecastOf).
//   - One device begins the proof (forecastAlone).
//   - One device begins it in frugal mode, which recomputes rows to save memory, and others join (forecastFrugalJoins).
//
// A split proof's extended rows consist of blocks (usually cosets), which are subdivided into shards. A Cut says how many
// consecutive shards each device computes. A device must store every block that its shards touch, so shards decide its
// time, and blocks its memory. The methods of SplitProfile at the end of the file size a cut without a Scheduler.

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

// ForecastOn places a job on the given number of idle workers. Each worker has one device like offer, links of
// Config.SplitBandwidth, and the given Host.RelayTime. It returns false if neither a device nor a group can hold the
// job. The configuration must be valid.
func ForecastOn(c Config, spec Job, offer Device, relayTime float64, workers int) (Forecast, bool) {
	s := idleCluster(c, spec.Level, offer, relayTime, workers)
	now := s.now
	spec.Accepted = now
	// A job whose client sends the witness is granted only once that client, its caller, has been seen.
	actions := append(s.Step(now, JobAccepted{Job: spec}), s.Step(now, CallerSeen{Job: spec.ID})...)
	for _, a := range actions {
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
	return idleCluster(c, spec.Level, offer, 0 /* relayTime */, ParticipantsMax).groups.need(&spec)
}

// idleCluster returns a scheduler with idle, trusted workers that each have one device like offer. It grants at once.
func idleCluster(c Config, level uint32, offer Device, relayTime float64, workers int) *Scheduler {
	// Skip the waits of a new leader, and believe the speeds that the devices claim.
	c.HoldOff = 0
	c.JoinGrace = 0
	c.TrustClaims = true
	s := New(c, 1 /* term */, time.Unix(1e9, 0))
	for i := range workers {
		id := WorkerID(fmt.Sprintf("%04d", i))
		offer.ID = DeviceID(id + "/0")
		s.Step(s.now, WorkerJoined{Worker: id, Build: c.Build, Level: level, Plans: costmodel.AllPlans, Devices: []Device{offer}, RelayTime: relayTime})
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
	plan := s.groups.planGroup(j, devices)
	cut, coordinator, helpers := plan.cut, devices[0], len(devices)-1

	// The forecast reports the planned cut. If devices may join the group later (it is open), the grant divides the
	// same shares into smaller shards, and each further shard adds some serial work. For example, if the plan has the
	// shares [2 2] and the grant has [8 8], the busiest device has 6 further shards.
	mostShards := slices.Max(cut.Shares)
	grantedCut := cut.Refined(grant.Division.LogShards)
	furtherShards := slices.Max(grantedCut.Shares) - mostShards

	wireSeconds := s.groups.downloadSeconds(j, helpers) + s.groups.quotientSeconds(j, devices)
	wire := clampDuration(wireSeconds * 1e9)

	// cut.Time is a fraction of the time that the coordinator would need alone. Its slowdown converts that to a fraction
	// of the time in normal mode, which is the unit of Forecast.Computing.
	cutFraction := cut.Time * coordinator.slowdown(j)
	serialFraction := j.SerialOn(coordinator.threads).PerShard * float64(furtherShards)
	computing := cutFraction + serialFraction

	// The profile's base memory already covers all the device's threads, so no further threads are counted.
	const beginsAlone, baseThreads = false, 1
	profile := j.memberSplitProfile(j.memberPlan(coordinator, beginsAlone), coordinator)
	return Forecast{
		Devices: len(devices), Shards: 1 << cut.LogShards, MostShards: mostShards,
		MemoryBytes: profile.ParticipantBytesOf(cut, baseThreads), Computing: computing, Wire: wire,
	}
}

// forecastAlone returns the forecast for a proof that begins on one device.
func (s *Scheduler) forecastAlone(l *lease) Forecast {
	j, d := l.job, l.device
	tradesSpeedForMemory := d.slowdown(j) > 1
	alone := Forecast{Devices: 1, Shards: 1, MostShards: 1, MemoryBytes: j.bytesOn(d), Computing: d.slowdown(j), Frugal: tradesSpeedForMemory}
	if l.isInOpenGroup() { // The device coordinates a group that has no helpers yet.
		alone.Computing *= l.group.timeFraction
	}
	// isFrugal is narrower than Forecast.Frugal: it also requires that the device leads a group, which others can join.
	if l.isFrugal() {
		return s.forecastFrugalJoins(l, alone)
	}
	return alone
}

// forecastFrugalJoins returns the forecast for a frugal proof that the other devices join as soon as it has begun, or
// alone if no join is worthwhile. It changes the lease, which is harmless because the Scheduler is then discarded.
func (s *Scheduler) forecastFrugalJoins(l *lease, alone Forecast) Forecast {
	l.startClock(s.now, l.device.predictRunTime(l.job))
	// bestGrowth assumes that a join saves no time until the device has computed the rows of its initialShards. A frugal
	// device computes one block at a time, so only the shards of one block count.
	l.initialShards /= l.job.SplitProfile.Blocks
	growth := s.groups.bestGrowth(l, s.devices, ParticipantsMax)
	if growth == nil {
		return alone
	}
	savedFraction := float64(growth.gain) / float64(l.predicted)
	return Forecast{
		Devices: len(growth.devices), Shards: 1 << growth.cut.LogShards, MostShards: slices.Max(growth.cut.Shares),
		MemoryBytes: l.peakBytes, Computing: alone.Computing * (1 - savedFraction), Frugal: true,
	}
}
