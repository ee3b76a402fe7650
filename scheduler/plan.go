package scheduler

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

const (
	// SplitGain is the fraction of the time that a split must save. SeatGain is the fraction of a group's time that
	// a larger group must save.
	SplitGain, SeatGain = 0.3, 0.08
	// alike is how many times slower a device may seem before that counts: rates are noisy, and a
	// device that is never chosen is never measured again. Equal cores whose other threads are busy differ by
	// half; a helper that does take twice as long has a shard stolen.
	alike = 2
	// linkMemory is how long the measured speed of a worker's link counts. A slow link would never be measured again.
	linkMemory = time.Hour
)

// group is the devices that are to share a job, the coordinator first.
type group struct {
	devices []*device
	cut     Cut
	wire    time.Duration
	share   float64 // of the coordinator's time for the whole proof; 0 if that is not known
}

// plan says which devices are to share a job that would be granted to first. The group is nil if the job stays whole.
// why is for the grant's reason.
func (s *Scheduler) plan(j *job, first *device) (_ *group, why string) {
	kept := func(reason string) (*group, string) { return nil, "; not split: " + reason }
	switch {
	case s.config.SplitMax < 2 || j.Shape.Blocks < 2:
		return nil, ""
	case j.DevicesMax == 1:
		return kept("its tenant allows only one worker")
	case j.Cells < s.config.SplitCells:
		return kept(fmt.Sprintf("the job takes %s, which is too short to gain from a split", brief(first.run(j))))
	case j.splits > 0 || j.alone || j.wanted > 1 || len(j.avoided) > 0 || len(j.helpers) > 0:
		return kept("an attempt has failed")
	case j.more || s.othersWait():
		return kept("other jobs are waiting")
	case !s.seats(first, j):
		return kept("the device is busy or does not take part in splits")
	}
	idle := s.withIdle(j, []*device{first})
	if len(idle) == 1 {
		return kept("no idle device can help")
	}
	g := s.enlarge(j, idle, &group{devices: idle[:1]}, 1-SplitGain)
	if len(g.devices) == 1 {
		return kept(fmt.Sprintf("the job takes %s, and %s, the network, slower devices or their memory would cancel the gain", brief(first.run(j)), repeats(j)))
	}
	return g, fmt.Sprintf("%s, split over %d devices: %s instead of %s; %s", kind(j.RateKey, j.Class), len(g.devices), brief(g.time(j)), brief(first.run(j)), s.explain(j, g))
}

// withIdle appends the idle devices that could help the first device, the fastest and roomiest first.
func (s *Scheduler) withIdle(j *job, devices []*device) []*device {
	first, given := devices[0], len(devices)
	for _, d := range s.devices {
		if !slices.Contains(devices, d) && s.seats(d, j) && s.linked(first.worker, d.worker) && !slices.ContainsFunc(devices, d.sharesGPU) {
			devices = append(devices, d)
		}
	}
	slices.SortStableFunc(devices[given:], func(a, b *device) int {
		return cmp.Or(cmp.Compare(slowness(a, first, j), slowness(b, first, j)), cmp.Compare(b.room(j), a.room(j)))
	})
	return devices
}

// enlarge returns the best group that begins the list of devices. A group replaces g if its share is at most bar.
func (s *Scheduler) enlarge(j *job, devices []*device, g *group, bar float64) *group {
	for k := len(g.devices) + 1; k <= min(len(devices), s.seatsMax(j.DevicesMax), j.owner.spareDevices()); k++ {
		if larger := s.groupOf(j, devices[:k]); larger != nil && larger.share <= bar {
			g, bar = larger, larger.share*(1-SeatGain)
		}
	}
	return g
}

// groupOf divides the job among the devices. It returns nil if they lack the memory.
func (s *Scheduler) groupOf(j *job, devices []*device) *group {
	members := make([]Member, len(devices))
	for i, d := range devices {
		members[i] = Member{Room: d.room(j), Slowness: slowness(d, devices[0], j)}
	}
	cut, ok := j.Shape.Cut(members)
	if !ok {
		return nil
	}
	// The coordinator collects the quotient. That and attached traces then go down a pipeline, at the speed of its slowest link.
	// The caller's feed takes as long for a whole proof. All helpers download a stored witness from the leader.
	helpers, first := float64(len(devices)-1), s.bandwidth(devices[0].worker)
	slowest := first
	for _, d := range devices[1:] {
		slowest = min(slowest, s.bandwidth(d.worker))
	}
	quotient, traces := float64(j.Shape.WireBytes), float64(j.AttachedBytes)
	seconds := float64(quotient/first*(helpers/(helpers+1))) + (quotient+traces)/slowest - traces/first + float64(j.InputBytes)/(s.config.SplitBandwidth/helpers)
	return &group{devices: devices, cut: cut, wire: scale(seconds * 1e9), share: cut.Time + seconds/devices[0].run(j).Seconds()}
}

func (g *group) time(j *job) time.Duration { return scale(float64(g.devices[0].run(j)) * g.share) }

// explain gives the terms of a group's predicted time.
func (s *Scheduler) explain(j *job, g *group) string {
	w, source := g.devices[0].worker, "assumed"
	if s.measured(w) {
		source = "measured"
	}
	return fmt.Sprintf("%d shards, at most %d on one device; %s, and %s on the network (%s: %.0f Mbit/s)",
		1<<g.cut.LogShards, slices.Max(g.cut.Shares), repeats(j), brief(g.wire), source, s.bandwidth(w)*8/1e6)
}

func repeats(j *job) string { return fmt.Sprintf("%.0f %% repeated work", 100*j.Shape.Repeated) }

// bandwidth is the bytes a second that a worker can send to other workers.
func (s *Scheduler) bandwidth(w *worker) float64 {
	if s.measured(w) {
		return w.linkRate
	}
	return s.config.SplitBandwidth
}

func (s *Scheduler) measured(w *worker) bool {
	return w.linkRate > 0 && s.now.Sub(w.linkMeasured) < linkMemory
}

// measureLink takes a worker's word for the speed of its link.
func (s *Scheduler) measureLink(w *worker, bytesPerSecond float64) {
	if !(bytesPerSecond >= 1 && bytesPerSecond <= rateLimit) {
		return
	}
	if s.measured(w) {
		bytesPerSecond = (bytesPerSecond + w.linkRate) / 2
	}
	w.linkRate, w.linkMeasured = bytesPerSecond, s.now
}

// slowness is how many times the conductor's time a helper takes, by the kinder of what is known
// about such jobs and about the devices: only conductors are timed.
func slowness(d, conductor *device, j *job) float64 {
	if times := min(d.cellTime(j.rate)/conductor.cellTime(j.rate), d.fallback/conductor.fallback); times > alike {
		return times
	}
	return 1
}

// othersWait tells whether there is more to begin than the job that is being placed.
func (s *Scheduler) othersWait() bool {
	s.reservations.purge(s)
	return s.waiting() > 1 || s.reservations.count() > 0 || slices.ContainsFunc(s.devices, func(d *device) bool {
		l := d.head()
		return d.ahead() > 0 || l != nil && s.disbelieved(l)
	})
}

// seatsMax is the size of the largest group for a job with that Job.DevicesMax.
func (s *Scheduler) seatsMax(devicesMax int) int {
	return min(s.config.SplitMax, cmp.Or(devicesMax, SeatsMax))
}

// seats tells whether the device can have a seat in the job's proof now.
func (s *Scheduler) seats(d *device, j *job) bool {
	return d.held() == 0 && d.reserved == nil && (s.heldFor(d) == nil || d.hold.job == j) && s.usable(d) && d.worker.reclaimAt.IsZero() &&
		s.roomOf(d, &j.Job) > 0 && !s.now.Before(d.apartUntil)
}

// roomOf is the number of the job's blocks that the device can hold in a group, whatever it does at the moment. It must run
// the cluster's build, which is the reference's.
func (s *Scheduler) roomOf(d *device, j *Job) int {
	if !d.worker.shares || d.worker.outbound || d.build != s.config.Build || !reaches(d.worker.level, j.Level) || j.Needs&^d.features != 0 {
		return 0
	}
	if d.accelerated() && j.MemoryBytes > d.memory { // a GPU extends whole matrices
		return 0
	}
	return j.Shape.Room(d.memory, d.threads)
}

func (d *device) room(j *job) int { return j.Shape.Room(d.memory, d.threads) }

func (d *device) accelerated() bool { return IsGPU(d.kind) && !d.aside }

func (s *Scheduler) linked(a, b *worker) bool {
	return !s.now.Before(a.cutOff[b.id]) && !s.now.Before(b.cutOff[a.id])
}
