package scheduler

import (
	"slices"
	"strings"
	"time"

	"rpp-node/scheduler/costmodel"
)

// To place and admit jobs, the scheduler must predict how long they take. A job's work is counted in cells (field
// elements of its traces), and a rate is a device's speed in cells a second. A device stores the inverse, the cell time,
// in nanoseconds. For example, at a cell time of 10 ns, a job of 10^9 cells takes 10 s.
//
// The speed depends on the circuit, so a device has one rate for each kind of job, which Job.RateKey names. Rate keys
// are numbered (rates.index), and the tables of rates are indexed by that number.
//
// A rate begins as the worker's own measurement of a small proof, its calibration (applyOfferedRates). The times of the
// proofs that the device makes then correct it (updateRatesFromReport). A slowdown does not last for ever (slowdown.go).

// rates assigns an index to each rate key, and caches the total rate of the cluster for each key.
type rates struct {
	byName map[string]int
	// A key names a family (a kind of circuit), and may narrow it down to a variant and further. parentKey has, for each
	// key, the index of the next more general key, whose rate is used while a device has none for the key itself:
	//
	//	family/variant/profile/hash -> family/variant -> family -> family
	parentKey []int
	// capacity has, for each key, the cells a second of all devices in service. capacityStale says that it must be
	// recomputed, because devices or keys have changed.
	capacity      []float64
	capacityStale bool
}

func newRates() rates { return rates{byName: map[string]int{}, capacityStale: true} }

// index returns the index of a rate key, and adds the key and its parents if they are new. Once there are rateKeysMax
// keys, all further keys share index 0.
func (r *rates) index(key string) int {
	if i, ok := r.byName[key]; ok {
		return i
	}
	if len(r.byName) == rateKeysMax {
		return 0
	}
	parent := len(r.byName) // A family is its own parent, and this will be its index.
	const keyLevels = 3     // the family, the variant, and all the rest
	if names := strings.SplitN(key, "/", keyLevels); len(names) > 1 {
		parent = r.index(strings.Join(names[:len(names)-1], "/"))
		if len(r.byName) == rateKeysMax {
			return 0
		}
	}
	i := len(r.byName)
	r.byName[key] = i
	r.parentKey = append(r.parentKey, parent)
	r.capacityStale = true
	return i
}

// cellTime returns the device's nanoseconds for one cell of the rate key with that index. If that time is unknown, it
// falls back to the key's parents, and then to the device's default.
func (d *device) cellTime(rate int) float64 {
	parent := d.rates.parentKey
	for _, r := range [...]int{rate, parent[rate], parent[parent[rate]]} {
		if d.hasCellTime(r) {
			return d.cellTimes[r]
		}
	}
	return d.defaultCellTime
}

// hasCellTime reports whether the device has a time for exactly this rate key.
func (d *device) hasCellTime(rate int) bool { return rate < len(d.cellTimes) && d.cellTimes[rate] > 0 }

// setCellTime sets the nanoseconds for one cell, clamped to a rate between 1 and rateMax cells a second.
func (d *device) setCellTime(rate int, ns float64) {
	for len(d.cellTimes) <= rate {
		d.cellTimes = append(d.cellTimes, 0)
	}
	d.cellTimes[rate] = min(max(ns, 1e9/rateMax), 1e9)
}

// predictRunTime predicts how long the device takes for the job. A job that the device's hardware does not support runs
// on its host's CPU.
func (d *device) predictRunTime(j *job) time.Duration {
	if !d.supports(j) {
		return clampDuration(float64(j.Cells) * d.hostCellTime)
	}
	return clampDuration(float64(j.Cells) * d.cellTime(j.rateIndex) * d.slowdown(j))
}

// clampDuration converts nanoseconds to a duration between a microsecond and durationMax. NaN becomes durationMax.
func clampDuration(ns float64) time.Duration {
	if !(ns < float64(durationMax)) {
		return durationMax
	}
	return max(time.Duration(ns), time.Microsecond)
}

// applyOfferedRates copies the features and the rates that a worker offers for a device. A rate that the device already
// has is kept, because it may have been measured by this scheduler.
func (s *Scheduler) applyOfferedRates(d *device, offer Device) {
	keys := make([]string, 0, len(offer.Rates))
	for key, rate := range offer.Rates {
		if rate >= 1 && rate <= rateMax {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	keys = keys[:min(len(keys), rateKeysMax)]
	bestCellTime := 1e9 // the shortest offered time for a cell, in nanoseconds
	for _, key := range keys {
		ns := 1e9 / offer.Rates[key]
		// The cells of tenants' own circuits are a count of work rather than cells of a trace, so their rate is the
		// default only if there is no other.
		if key != registeredFamily || len(keys) == 1 {
			bestCellTime = min(bestCellTime, ns)
		}
		i := s.rates.index(key)
		if i >= len(d.cellTimes) || d.cellTimes[i] == 0 {
			d.setCellTime(i, ns)
		}
	}
	d.features = offer.Supports
	d.hostCellTime = 1e9 / (s.config.RateDefault * float64(max(1, d.threads)))
	if len(keys) > 0 {
		// Assume the best offered rate for circuits that have not been measured. Proof-of-work grinding is a large part
		// of a small calibration proof, which makes the device look slower than it is for a large proof.
		d.defaultCellTime = bestCellTime
	} else {
		d.defaultCellTime = d.hostCellTime
	}
	s.rates.capacityStale = true
}

// plausibleRunTime clamps wall, the time that a worker reports for its part (one device's work for a job), so that a
// worker cannot claim an arbitrary speed. By the leader's clock, the part has taken at most the time since the grant. It
// has taken at least half of the time since it began, less wallSlack, which allows for messages and earlier parts. For
// example, a part that was granted 60 s ago and began 40 s ago counts as between 18 s and 60 s.
//
// It returns zero if the part began before this leader adopted it, because the leader has then observed only the end of
// the work.
func (s *Scheduler) plausibleRunTime(l *lease, wall time.Duration) time.Duration {
	sinceGrant := s.now.Sub(l.grantedAt)
	if l.adopted && wall > sinceGrant {
		return 0
	}
	least := s.now.Sub(l.unblockedAt())/2 - wallSlack
	if l.job.isAttached() && !l.hasBegun() { // The leader does not know when the witness arrived.
		least = 0
	}
	most := max(sinceGrant, time.Microsecond)
	return min(max(wall, least), most)
}

// updateRate corrects the device's rate by the time of a whole proof, and ignores a time of zero. The moving average is
// over times rather than rates, so that predictions follow a slowdown quickly. For example, with a RateWeight of 0.3, a
// measurement of 20 ns moves a cell time of 10 ns to 13 ns.
func (s *Scheduler) updateRate(d *device, j *job, wall time.Duration) {
	if wall <= 0 || !d.supports(j) { // A GPU device proves such a job on its CPU, which says nothing about the GPU.
		return
	}
	ns := float64(wall) / float64(j.Cells) / d.slowdown(j)
	s.noteMeasurement(d, j.rateIndex, ns, wall)
	// Average the measurement with the present time, unless that is missing or only a guess of lowerUntrustedRate.
	if d.hasCellTime(j.rateIndex) && !d.rateOverridden {
		w := s.config.RateWeight
		// The conversions forbid a fused multiply-add, so that the result is the same on every architecture.
		ns = float64(w*ns) + float64((1-w)*d.cellTimes[j.rateIndex])
	}
	d.setCellTime(j.rateIndex, ns)
	d.rateOverridden = false
	// Keep the cached total up to date. A stale cache is recomputed anyway.
	if !s.rates.capacityStale && j.rateIndex < len(s.rates.capacity) {
		s.rates.capacity[j.rateIndex] = s.sumRates(j.rateIndex)
	}
}

// updateRatesFromReport corrects the rates of the devices that have made a proof.
//
// A rate describes one device, so the time of a split proof is first converted to the time that the reporting device
// would have needed alone. For example, if its part was expected to need 0.4 of that time and has taken 8 s, the device
// is credited with a whole proof in 20 s.
func (s *Scheduler) updateRatesFromReport(l *lease, r Report) {
	took := s.plausibleRunTime(l, r.Wall)
	timeAlone := l.wholeProofTime(took)
	if l.isCoordinator() {
		const allShards = 1 << costmodel.LogShardsMax // A shard is a range of the proof's rows.
		beganAlone := l.initialShards == allShards
		switch {
		case beganAlone && took > l.device.predictRunTime(l.job):
			// Despite its helpers, the proof took longer than predicted for this device alone, so the device is at least
			// this slow. Without this correction, a device that seems too fast to need helpers would always seem so.
			timeAlone = took
		case r.StolenShards == 0: // No work has moved between the devices.
			s.updateHelperRates(l, timeAlone)
		}
	}
	s.updateRate(l.device, l.job, timeAlone)
}

// updateHelperRates corrects the rates of the helpers of coordinator c by the same factor as the coordinator's rate,
// because all of them have kept the same pace. Otherwise the next group would be coordinated by a former helper that
// only seems faster, because its rate is still a guess. A slowed helper has instead shown that it can do the share that
// rateRatio has given it.
func (s *Scheduler) updateHelperRates(c *lease, timeAlone time.Duration) {
	if timeAlone <= 0 { // The time is unknown, as in every group that a helper has left or joined.
		return
	}
	factor := float64(timeAlone) / float64(c.device.predictRunTime(c.job))
	for _, id := range c.group.helpers() {
		if d := s.deviceByID[id]; d != nil && d != c.device && !d.rateOverridden {
			s.updateRate(d, c.job, clampDuration(float64(d.predictRunTime(c.job))*factor*helperRecovery(d, c)))
		}
	}
}

// helperRecovery returns the factor by which the share of a slowed helper in the proof of coordinator c has assumed a
// shorter time than the helper's rate does. It is 1 for any other helper.
func helperRecovery(d *device, c *lease) float64 {
	rate := c.job.rateIndex
	if h := d.rateHistory[rate]; h == nil || h.expiresAt.IsZero() {
		return 1
	}
	return min(rateRatio(d, c.device, c.job)*c.device.cellTime(rate)/d.cellTime(rate), 1)
}

// sumRates computes the total that totalRate caches. rate is the index of a rate key.
func (s *Scheduler) sumRates(rate int) float64 {
	sum := 0.0
	for _, d := range s.devices {
		if d.isInService() {
			sum += 1e9 / d.cellTime(rate)
		}
	}
	return sum
}

// totalRate returns the cells a second of all devices in service for a rate key, or zero if there are no such devices.
// It first recomputes the cached totals if they are stale.
func (s *Scheduler) totalRate(rate int) float64 {
	if s.rates.capacityStale {
		s.rates.capacity = slices.Grow(s.rates.capacity[:0], len(s.rates.byName))[:len(s.rates.byName)]
		for i := range s.rates.capacity {
			s.rates.capacity[i] = s.sumRates(i)
		}
		s.rates.capacityStale = false
	}
	if rate >= len(s.rates.capacity) {
		return 0
	}
	return s.rates.capacity[rate]
}

// clusterTimeFor is the time that all devices together would need for the job.
func (s *Scheduler) clusterTimeFor(j *job) time.Duration {
	return s.clusterTime(j.Cells, j.rateIndex)
}

func (s *Scheduler) clusterTime(cells uint64, rate int) time.Duration {
	if cells == 0 {
		return 0
	}
	capacity := s.totalRate(rate)
	if capacity < 1 {
		capacity = s.config.RateDefault
	}
	return clampDuration(float64(cells) / capacity * 1e9)
}

// accountWork adds cells to Scheduler.unprovedCells, or subtracts them.
func (s *Scheduler) accountWork(c Class, rate int, cells uint64, add bool) {
	for len(s.unprovedCells[c]) <= rate {
		s.unprovedCells[c] = append(s.unprovedCells[c], 0)
	}
	if add {
		s.unprovedCells[c][rate] += cells
	} else {
		s.unprovedCells[c][rate] -= cells
	}
}

// backlog predicts how long all devices together need for the unproved work of class c and of the more urgent classes.
func (s *Scheduler) backlog(c Class) time.Duration {
	var total time.Duration
	for i := range int(c) + 1 {
		for rate, cells := range s.unprovedCells[i] {
			total = min(total+s.clusterTime(cells, rate), durationMax)
		}
	}
	return total
}
