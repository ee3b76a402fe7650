package capacity

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
)

// Basis says where a time comes from.
type Basis string

// The bases, in the order in which they are preferred. Every basis except Measured counts as assumed.
const (
	Entered      Basis = "entered"      // The file of kinds states a time or a factor.
	Measured     Basis = "measured"     // This kind has made whole proofs of the job.
	FromSplits   Basis = "splits"       // The scheduler's model has converted split proofs to whole proofs.
	Calibrated   Basis = "calibrated"   // The calibration of this kind has proved the job once.
	OtherDevice  Basis = "other_device" // Another device has proved the job.
	Interpolated Basis = "interpolated" // This kind has a time for a smaller and a larger job of the family.
	Extrapolated Basis = "extrapolated" // Only the times of other jobs are known.
)

// timing returns the most reliable time that is known for a job on the device, and reports whether there is one. It
// tries the bases in their order, so it may use the proofs of the other devices.
func (d recorded) timing(s jobKind, others []recorded) (timing, bool) {
	if t, ok := d.proved(s); ok {
		return t, true
	}
	own := d.observations(s)
	if t, ok := calibrated(s, own); ok {
		return t, true
	}
	t, known := fitted(s, own)
	if !known {
		t, known = scaled(s, own)
	}
	if borrowed, ok := d.borrowed(s, own, t, others); ok {
		return borrowed, true
	}
	if !known && d.floored {
		source := "the scheduler's lowest rate; the device was calibrated as slower than that"
		return estimated(s, workOf(s).Total()/schedulerFloor, Extrapolated, source), true
	}
	return t, known
}

// proved returns the timing of the device's own proofs of the job, and reports whether it has made any.
func (d recorded) proved(s jobKind) (timing, bool) {
	same := d.matching(s)
	took := d.proofs[same].best()
	if len(took) == 0 {
		return timing{}, false
	}
	t := timed(took)
	if split := len(took) - len(d.proofs[same].whole); split > 0 {
		t.basis = FromSplits
		t.source += fmt.Sprintf(", split proofs: %d", split)
	}
	if same != s {
		t.source += ", recorded as " + same.key
	}
	return t, true
}

// estimated returns the timing of a job for which there are no proofs. Its only known variation is that of grinding,
// whose time is exponentially distributed.
func estimated(s jobKind, seconds float64, basis Basis, source string) timing {
	const quantiles = 100
	w := workOf(s)
	t := timing{mean: seconds, fixed: seconds * w.FixedShare(), basis: basis, source: source}
	if w.GrindingShare() > 0 {
		for i := range quantiles {
			tries := -math.Log(1 - (float64(i)+0.5)/quantiles)
			t.scatter = append(t.scatter, 1+w.GrindingShare()*(tries-1))
		}
	}
	return t
}

// calibrated returns the time of a calibration that has proved the job itself, unless that time is too noisy.
func calibrated(s jobKind, own []observation) (timing, bool) {
	for _, o := range own {
		if o.calibration && o.noise <= preciseNoise && o.cells == s.cells && o.withoutVersion() == s.withoutVersion() {
			return estimated(s, o.seconds, Calibrated, o.source), true
		}
	}
	return timing{}, false
}

// scaled multiplies the most similar observation by the ratio of the computed work. Because the work
// counts the fixed costs once, only the rest of the time grows with the trace.
func scaled(s jobKind, own []observation) (timing, bool) {
	if len(own) == 0 {
		return timing{}, false
	}
	o := slices.MinFunc(own, func(a, b observation) int { return cmp.Compare(a.errorFor(s), b.errorFor(s)) })
	return estimated(s, o.seconds*workOf(s).Total()/o.work.Total(), Extrapolated, o.source), true
}

// leverageMax is the most by which an extrapolated line may multiply the relative errors of its two points.
const leverageMax = 3

// fitted lays a line through two sizes of the job's family, with the same profile and hash. The line
// measures the fixed cost of the device, which differs most from the computed cost on a GPU.
func fitted(s jobKind, own []observation) (timing, bool) {
	points := slices.DeleteFunc(slices.Clone(own), func(o observation) bool {
		p, q := s.parts(), o.parts()
		return o.noise > preciseNoise || p[0] != q[0] || p[2] != q[2] || p[3] != q[3]
	})
	if len(points) < 2 {
		return timing{}, false
	}
	slices.SortStableFunc(points, func(a, b observation) int { return cmp.Compare(a.cells, b.cells) })
	low, high, basis := points[0], points[len(points)-1], Extrapolated
	if above := slices.IndexFunc(points, func(o observation) bool { return o.cells > s.cells }); above > 0 {
		low, high, basis = points[above-1], points[above], Interpolated
	}
	cells, from, to := float64(s.cells), float64(low.cells), float64(high.cells)
	beyond := max(from-cells, cells-to, 0)
	if from == to || beyond/(to-from)*high.work.Total()/workOf(s).Total() > leverageMax {
		return timing{}, false
	}
	fixed, perCell := line([]float64{from, to}, []float64{low.seconds, high.seconds})
	t := estimated(s, fixed+perCell*cells, basis, low.source+" and "+high.source)
	t.fixed = fixed
	return t, true
}

// borrowed takes the time of the job from the kind whose comparison with d has the least error, and converts it to the
// speed of d. guess is the estimate from the observations of d alone, or zero if there is none.
func (d recorded) borrowed(s jobKind, own []observation, guess timing, others []recorded) (best timing, found bool) {
	kinds := map[string]recorded{}
	for _, other := range others {
		if kind := KindOf(other.Device); len(other.proofs[other.matching(s)].best()) > 0 {
			kinds[kind] = kinds[kind].plus(other)
		}
	}
	least := math.Inf(1)
	for _, kind := range slices.Sorted(maps.Keys(kinds)) {
		other := kinds[kind]
		t, _ := other.proved(s)
		c, compared := compare(s, own, other.observations(s))
		if kind == KindOf(d.Device) && alike(c, compared, guess.mean, t.mean) {
			c, compared = comparison{slowdown: 1, error: chanceNoiseThreshold, source: "the same speed is assumed"}, true
		}
		if sum := c.error + other.observedProofs(other.matching(s)).noise; compared && sum < least {
			t.mean, t.basis = t.mean*c.slowdown, OtherDevice
			t.source = fmt.Sprintf("another %s, %s; %s", kind, t.source, c.source)
			best, least, found = t, sum, true
		}
	}
	return best, found
}

// comparison is the speed of a device relative to another device.
type comparison struct {
	// slowdown is the device's time divided by the other device's time.
	slowdown float64
	// noise is the relative error of the slowdown for the job on which it was observed, and error is its relative error
	// for the job that is being estimated.
	noise, error float64
	source       string
}

// compare uses the observation that both devices have, and that is most similar to the job.
func compare(s jobKind, own, other []observation) (best comparison, found bool) {
	byJobKind := map[jobKind][]observation{}
	for _, o := range other {
		byJobKind[o.jobKind] = append(byJobKind[o.jobKind], o)
	}
	for _, a := range own {
		for _, b := range byJobKind[a.jobKind] {
			c := comparison{slowdown: a.seconds / b.seconds, noise: math.Hypot(a.noise, b.noise)}
			if c.error = a.errorFor(s) - a.noise + c.noise; c.noise < vagueNoise && (!found || c.error < best.error) {
				c.source = fmt.Sprintf("times %.3g, by the %s", c.slowdown, a.source)
				best, found = c, true
			}
		}
	}
	return best, found
}

// alike reports whether no observation shows that two devices of one kind differ in speed.
func alike(c comparison, compared bool, guess, otherMean float64) bool {
	if compared {
		return c.noise > chanceNoiseThreshold && math.Abs(math.Log(c.slowdown)) <= c.noise/2
	}
	return guess == 0 || withinFactor(3, guess, otherMean)
}
