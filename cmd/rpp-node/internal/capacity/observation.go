package capacity

import (
	"maps"
	"math"
	"slices"
	"strings"

	"rpp-node/cmd/rpp-node/internal/capacity/workcost"
	"rpp-node/prover/definition/spec"
)

// calibrationSuffix completes a variant's name to the key of the proof with which a device is calibrated.
const calibrationSuffix = "/production/poseidon2"

// schedulerFloor is the least rate, in cells per second, with which a scheduler plans. Recordings of version
// 0.4.0 and earlier have it in place of every slower calibration, so it is not a measurement.
const schedulerFloor = 1e6

// The rough relative errors of observations. They only decide which observation an estimate uses.
const (
	timerNoise           = 0.1  // Every measurement has this error.
	preciseNoise         = 0.35 // A noisier observation cannot be a point of a fitted line.
	speedNoise           = 0.4  // This is the error of a device's general speed, from its fastest sample.
	chanceNoiseThreshold = 0.5  // Above it, chance can explain a clear difference between two devices.
	vagueNoise           = 2    // This is the error of a rate whose variant is not known.
)

// observation is the mean time that a device took for some work.
type observation struct {
	jobKind
	work    workcost.Work
	seconds float64
	noise   float64
	source  string

	calibration bool // The time comes from a calibration, not from recorded proofs.
}

// errorFor estimates the relative error of predicting a job from the observation. The error grows with the difference
// between the two in size, in fixed costs and in their keys.
func (o observation) errorFor(s jobKind) float64 {
	w, p, q := workOf(s), s.parts(), o.parts()
	sum := o.noise + 0.15*math.Abs(math.Log(w.Total()/o.work.Total())) + 0.3*math.Abs(w.FixedShare()-o.work.FixedShare())
	if p[0] != q[0] {
		sum += 0.2
	} else if o.key != spec.Registered && (p[2] != q[2] || p[3] != q[3]) {
		sum += 0.1
	}
	return sum
}

// observations returns all proofs and calibrations of the device from which the time of the target can be estimated.
func (d recorded) observations(target jobKind) (list []observation) {
	for _, s := range slices.SortedFunc(maps.Keys(d.proofs), compareJobKinds) {
		list = append(list, d.observedProofs(s))
	}
	for _, name := range slices.Sorted(maps.Keys(d.cellTimes)) {
		if o, ok := d.calibration(name, target); ok {
			o.calibration = true
			list = append(list, o)
		}
	}
	return list
}

// observedProofs summarises the device's proofs of one job kind. The standard deviation of the time of grinding equals
// its mean, so the noise grows with the share of grinding and shrinks with the number of proofs.
func (d recorded) observedProofs(s jobKind) observation {
	took, w := d.proofs[s].best(), workOf(s)
	noise := timerNoise + w.GrindingShare()/math.Sqrt(float64(len(took)))
	return observation{jobKind: s, work: w, seconds: mean(took), noise: noise, source: "proofs of " + s.describe()}
}

// cellTime returns the calibrated time of one cell in seconds, or 0 if the device has no rate with that name.
func (d recorded) cellTime(name string) float64 { return mean(d.cellTimes[name]) }

// calibration converts one of the device's rates into an observation, and reports whether it is usable. The name of a
// rate can be that of a family, of a variant or of a whole key.
func (d recorded) calibration(name string, target jobKind) (observation, bool) {
	o := observation{noise: timerNoise, source: "calibration of " + name}
	v, known := workcost.Variants()[name]
	switch {
	case name == spec.Registered, !known && name == target.parts()[0]:
		// Outside the built-in families, cells count all work. The rate for users' circuits therefore applies to any job.
		o.key, o.work, o.noise = name, workOf(target), speedNoise
		o.seconds = o.work.Total() * d.cellTime(name)
		return o, true
	case !strings.Contains(name, "/"):
		return d.familyCalibration(name)
	case name == target.key:
		o.jobKind, o.work, o.seconds = target, workOf(target), float64(target.cells)*d.cellTime(name)
		return o, true
	case name == d.calibratedName(target):
		o.cells = target.cells
	case known:
		o.cells = v.CellCount()
	default:
		return o, false
	}
	o.key = name + calibrationSuffix
	o.work, o.seconds = workOf(o.jobKind), float64(o.cells)*d.cellTime(name)
	return o, !d.copiesRate(name, o.cells)
}

// copiesRate reports whether a variant has exactly the rate of a smaller variant. A GPU's worker copies
// the rate of the smallest variant if it has no time to measure a second variant.
func (d recorded) copiesRate(name string, cells uint64) bool {
	family, _, _ := strings.Cut(name, "/")
	for other := range d.cellTimes {
		v, known := workcost.Variants()[other]
		same := math.Abs(d.cellTime(other)/d.cellTime(name)-1) < 1e-9
		if known && same && strings.HasPrefix(other, family+"/") && 2*v.CellCount() <= cells {
			return true
		}
	}
	return false
}

// familyCalibration interprets the rate of a family. A worker measures it on the default variant, but later
// mixes in its proofs of any size. The rate is therefore trusted only if it agrees with the device's general speed.
func (d recorded) familyCalibration(family string) (observation, bool) {
	v, known := workcost.Variants()[family]
	if !known {
		return observation{}, false
	}
	for name := range d.cellTimes {
		if strings.HasPrefix(name, family+"/") { // The family's rate then repeats that of some variant.
			return observation{}, false
		}
	}
	s := jobKind{family + "/" + v.KeyName() + calibrationSuffix, v.CellCount()}
	o := observation{jobKind: s, work: workOf(s), seconds: float64(s.cells) * d.cellTime(family), noise: vagueNoise, source: "calibration of " + family}
	if withinFactor(2, o.seconds, o.work.Total()*d.cellTime(spec.Registered)) {
		o.noise = 2 * timerNoise
	}
	return o, true
}

func withinFactor(factor, a, b float64) bool { return a <= factor*b && b <= factor*a }

func workOf(s jobKind) workcost.Work { return workcost.Of(s.parts(), s.cells) }
