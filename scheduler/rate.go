package scheduler

import (
	"slices"
	"strings"
	"time"
)

// rates numbers the rate keys and sums what all devices can do.
type rates struct {
	byName map[string]int
	// parentKey is, by key, the one whose rate is the best guess for it: family/variant for
	// family/variant/profile/hash, the family for that, and for a family itself.
	parentKey []int
	// capacity is cells a second of all devices that take work, by key; recount says that
	// devices have come, gone or changed their standing since.
	capacity      []float64
	capacityStale bool
}

func newRates() rates { return rates{byName: map[string]int{}, capacityStale: true} }

// index numbers a key. Beyond rateKeysMax all share the first.
func (r *rates) index(key string) int {
	if i, ok := r.byName[key]; ok {
		return i
	}
	if len(r.byName) == rateKeysMax {
		return 0
	}
	parent := len(r.byName)
	if names := strings.SplitN(key, "/", 3); len(names) > 1 {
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

// cellTime is nanoseconds a cell on the device.
func (d *device) cellTime(rate int) float64 {
	parent := d.rates.parentKey
	for _, r := range [...]int{rate, parent[rate], parent[parent[rate]]} {
		if r < len(d.cellTimes) && d.cellTimes[r] > 0 {
			return d.cellTimes[r]
		}
	}
	return d.defaultCellTime
}

func (d *device) setCellTime(rate int, ns float64) {
	for len(d.cellTimes) <= rate {
		d.cellTimes = append(d.cellTimes, 0)
	}
	d.cellTimes[rate] = min(max(ns, 1e9/rateMax), 1e9)
}

// predictRunTime predicts how long the device takes for the job.
func (d *device) predictRunTime(j *job) time.Duration {
	if !d.supports(j) {
		return clampDuration(float64(j.Cells) * d.hostCellTime)
	}
	return clampDuration(float64(j.Cells) * d.cellTime(j.rateIndex) * d.slowdown(j))
}

// clampDuration turns nanoseconds into a duration between a microsecond and durationMax.
func clampDuration(ns float64) time.Duration {
	if !(ns < float64(durationMax)) {
		return durationMax
	}
	return max(time.Duration(ns), time.Microsecond)
}

// applyOfferedRates takes over the features and the rates that a worker offers, keeping what was measured here.
func (s *Scheduler) applyOfferedRates(d *device, offer Device) {
	keys := make([]string, 0, len(offer.Rates))
	for key, rate := range offer.Rates {
		if rate >= 1 && rate <= rateMax {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	keys = keys[:min(len(keys), rateKeysMax)]
	least := 1e9
	for _, key := range keys {
		ns := 1e9 / offer.Rates[key]
		if key != registeredFamily || len(keys) == 1 { // its cells are not those of a trace
			least = min(least, ns)
		}
		i := s.rates.index(key)
		if i >= len(d.cellTimes) || d.cellTimes[i] == 0 {
			d.setCellTime(i, ns)
		}
	}
	d.features = offer.Supports
	d.hostCellTime = 1e9 / (s.config.RateDefault * float64(max(1, d.threads)))
	if len(keys) > 0 {
		// What was not measured is large: of small proofs a good part is grinding.
		d.defaultCellTime = least
	} else {
		d.defaultCellTime = d.hostCellTime
	}
	s.rates.capacityStale = true
}

// plausibleRunTime is how long a part took, by its worker's word as far as our own clock bears it
// out: no longer than since its grant, and no shorter than since it began, less what messages
// and the parts before it may have taken. It is zero if the part began before it was adopted,
// because our clock has then seen only the end of the work.
func (s *Scheduler) plausibleRunTime(l *lease, wall time.Duration) time.Duration {
	if l.adopted && wall > s.now.Sub(l.grantedAt) {
		return 0
	}
	least := s.now.Sub(l.unblockedAt())/2 - wallSlack
	if l.job.isAttached() && !l.hasBegun() { // the end of the feed is not known
		least = 0
	}
	return min(max(wall, least), max(s.now.Sub(l.grantedAt), time.Microsecond))
}

// updateRate corrects the device's rate by what a part took. The mean is one of times, not of
// rates, so that a device that has become slow is believed at once.
func (s *Scheduler) updateRate(d *device, j *job, wall time.Duration) {
	if wall <= 0 || !d.supports(j) { // the time of its host says nothing about a GPU
		return
	}
	ns := float64(wall) / float64(j.Cells) / d.slowdown(j)
	if j.rateIndex < len(d.cellTimes) && d.cellTimes[j.rateIndex] > 0 && !d.rateOverridden {
		w := s.config.RateWeight
		ns = float64(w*ns) + float64((1-w)*d.cellTimes[j.rateIndex])
	}
	d.setCellTime(j.rateIndex, ns)
	d.rateOverridden = false
	if !s.rates.capacityStale && j.rateIndex < len(s.rates.capacity) {
		s.rates.capacity[j.rateIndex] = s.sumRates(j.rateIndex)
	}
}

// updateRatesFromReport corrects the rates of the devices that have made a proof.
func (s *Scheduler) updateRatesFromReport(l *lease, r Report) {
	took := s.plausibleRunTime(l, r.Wall)
	whole := l.wholeProofTime(took)
	beganAlone := l.initialShards == 1<<logShardsMax
	switch {
	case !l.isCoordinator():
	case beganAlone && took > l.device.predictRunTime(l.job):
		// It would have taken still longer alone. A device that seems too fast for any helper would otherwise stay so.
		whole = took
	case r.StolenShards == 0:
		s.updateHelperRates(l, whole)
	}
	s.updateRate(l.device, l.job, whole)
}

// updateHelperRates corrects the rates of a coordinator's helpers by the same factor as its own rate, because all of them have kept
// one pace. Otherwise the next group would get a coordinator that only seems faster, and whose rate is still a guess.
func (s *Scheduler) updateHelperRates(c *lease, whole time.Duration) {
	if whole <= 0 { // That includes every group that a helper has left or joined.
		return
	}
	factor := float64(whole) / float64(c.device.predictRunTime(c.job))
	for _, id := range c.group.helpers() {
		if d := s.deviceByID[id]; d != nil && d != c.device && !d.rateOverridden {
			s.updateRate(d, c.job, clampDuration(float64(d.predictRunTime(c.job))*factor))
		}
	}
}

func (s *Scheduler) sumRates(rate int) float64 {
	sum := 0.0
	for _, d := range s.devices {
		if d.isInService() {
			sum += 1e9 / d.cellTime(rate)
		}
	}
	return sum
}

// totalRate is cells a second of all devices that take work, zero without any.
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

// accountWork adds or takes away unproved work.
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

// backlog predicts how long the unproved work of the class and of more urgent ones lasts.
func (s *Scheduler) backlog(c Class) time.Duration {
	var total time.Duration
	for i := range int(c) + 1 {
		for rate, cells := range s.unprovedCells[i] {
			total = min(total+s.clusterTime(cells, rate), durationMax)
		}
	}
	return total
}
