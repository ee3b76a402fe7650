package device

import (
	"errors"
	"math"
	"slices"
	"strings"
	"time"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/soundness"
)

// Calibration measures the speed of a device by timing the proof of a sample witness of a built-in circuit family. Work
// is counted in trace cells, so a speed is Usage.Cells divided by Usage.Wall.

// calibrationProfile is the soundness profile of most jobs. Its grinding (proof of work) is part of their run time.
const calibrationProfile = "production"

// calibrate measures the requested sample, and answers with Measured or Failed.
func (s *server) calibrate(c *Calibrate) error {
	usage, err := s.measure(c.Family)
	if errors.Is(err, shard.ErrWrong) {
		s.calibrationErr = err // A GPU that has computed a wrong result must not prove any task.
	}
	if s.gpu != nil {
		// A failure of the GPU fails the calibration even if the sample was proved. The ID 0 stands for no task.
		w := s.gpu.takeWorkReport(0)
		if w.Failure != "" {
			err = errors.New(w.Failure)
			_ = s.write(w) // A broken pipe is detected when the answer is written.
		}
	}
	if err != nil {
		return s.write(failureMessage(0, usage, err))
	}
	return s.write(&Measured{usage})
}

// measureRegistered returns the speed for registered circuits, which users define. It proves a sample only if this
// process has proved none, because the work of any sample can be counted in the same way as that of a user's circuit.
// It uses the fastest sample: each sample is timed for only a few hundredths of a second, so other activity on the
// machine can multiply its time.
func (s *server) measureRegistered() (Usage, error) {
	if s.fastestSample.Cells == 0 {
		if usage, err := s.measure(circuit.Families()[0].Name); err != nil {
			return usage, err
		}
	}
	return s.fastestSample, nil
}

// measure times the proof of a sample, which is named "family", "family/variant" or spec.Registered. The time of
// grinding is random, so measure proves without grinding and adds the mean time of grinding.
func (s *server) measure(sample string) (Usage, error) {
	if sample == spec.Registered {
		return s.measureRegistered()
	}
	name, variant, _ := strings.Cut(sample, "/")
	f, err := circuit.ByName(name)
	if err != nil {
		return Usage{}, errors.Join(errNoKey, err)
	}
	size, err := f.SampleSize(variant)
	if err != nil {
		return Usage{}, errors.Join(errNoKey, err)
	}
	w, err := f.SampleOf(circuit.SampleOptions{Variant: variant, Size: size, Seed: 1})
	if err != nil {
		return Usage{}, err
	}
	p, err := family.Prepare(name, w.Binary())
	if err != nil {
		return Usage{}, err
	}
	profile, err := soundness.ProfileByName(calibrationProfile)
	if err != nil {
		return Usage{}, err
	}
	bits := profile.QueryPoWBits
	profile.QueryPoWBits = 0
	k := &family.Keys{}
	k.VK, err = derive.Verifying(p.Variant, profile, merkle.Poseidon2, s.cpu)
	if err != nil {
		return Usage{}, err
	}
	k.PK, err = derive.Proving(k.VK, p.Variant.Circuit(), 0, s.cpu)
	if err != nil {
		return Usage{}, err
	}
	defer k.Release()
	k.PK.Programs.Compile()
	var usage Usage
	var logHeights []int
	// The first sample of a process is proved twice, because the first run only warms the process up.
	for isTimedRun := false; !isTimedRun; {
		isTimedRun = s.warmedUp
		m := newMeter(s.o.Now)
		o := s.engineOptions(func(stage stark.Stage) { m.beginStage(stage) })
		// Unlike a job's time, this time does not include reading the witness.
		made, err := p.Prove(k, 0, o)
		usage = m.end()
		if err != nil {
			return usage, err
		}
		usage.Cells, logHeights = made.Cells, made.File.LogHeights
		s.warmedUp = true
	}
	grind, err := s.meanGrindTime(k.PK.Sys, bits, cpuTime)
	usage.Wall += grind
	// For measureRegistered, count the sample's work again in the way of a registered circuit. That count is a predicted
	// cost which includes grinding, rather than a number of trace cells.
	withGrinding := *k.PK.Sys
	withGrinding.FRI.QueryPoWBits = bits
	s.fastestSample = faster(s.fastestSample, Usage{Wall: usage.Wall, Cells: engine.Cells(&withGrinding, logHeights)})
	return usage, err
}

// faster returns the usage that has more cells per second. A usage without cells counts as the slower one.
func faster(a, b Usage) Usage {
	// The rates Cells/Wall are compared by cross-multiplication.
	if a.Cells == 0 || float64(b.Cells)*float64(a.Wall) > float64(a.Cells)*float64(b.Wall) {
		return b
	}
	return a
}

const (
	// grindTriesPerWorker is the number of nonces that each thread tries in one search of timeGrindRound.
	grindTriesPerWorker = 1 << 14
	// A round repeats the search until each thread has had grindRoundCPUTime. A shorter round could fit between two pauses
	// of a process whose CPU time is limited. grindSearchesMax ends the round if the CPU time is unknown.
	grindRoundCPUTime, grindSearchesMax = 30 * time.Millisecond, 256
	// The median of the rounds ignores one stall of the machine, which the extrapolation would multiply.
	grindRounds = 3
)

// meanGrindTime estimates the time of 2^bits tries, which is the mean time of grinding. All samples have the same hash
// and field, so a process times the tries only once.
func (s *server) meanGrindTime(sys *system.System, bits int, cpuTime func() time.Duration) (_ time.Duration, err error) {
	if s.grindTryTime == 0 {
		var times [grindRounds]float64
		for i := range times {
			if times[i], err = s.timeGrindRound(sys, cpuTime); err != nil {
				return 0, err
			}
		}
		slices.Sort(times[:])
		s.grindTryTime = times[grindRounds/2]
	}
	return time.Duration(math.Ldexp(s.grindTryTime, bits)), nil
}

// timeGrindRound returns the elapsed nanoseconds for one try.
//
// A search starts at nonce 0, and returns its solution or the end of its range, so its result counts the tries. It uses
// the highest difficulty, so that it rarely ends early.
func (s *server) timeGrindRound(sys *system.System, cpuTime func() time.Duration) (float64, error) {
	puzzle, workers := challenger.New(sys.Hash, sys.Ext).Puzzle(), s.cpu.Workers()
	began := s.o.Now()
	if s.gpu != nil { // It tries as many nonces as in one step of a proof.
		tried, err := s.gpu.Solve(puzzle, sys, challenger.MaxPoWBits, 0, 4*grindTriesPerWorker)
		return float64(s.o.Now().Sub(began)) / float64(tried), err
	}
	tries, enoughCPUTime := 0.0, cpuTime()+time.Duration(workers)*grindRoundCPUTime
	for range grindSearchesMax {
		tried, err := puzzle.Solve(sys.Hash, sys.Ext.Base, challenger.MaxPoWBits, 0, uint32(workers)*grindTriesPerWorker, workers)
		if err != nil {
			return 0, err
		}
		tries += float64(tried)
		if cpuTime() >= enoughCPUTime {
			break
		}
	}
	return float64(s.o.Now().Sub(began)) / tries, nil
}
