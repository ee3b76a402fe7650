package device

import (
	"errors"
	"math"
	"slices"
	"strings"
	"time"

	"rpp-node/prover/challenger"
	"rpp-node/prover/circuit"
	"rpp-node/prover/driver"
	"rpp-node/prover/family"
	"rpp-node/prover/key/derive"
	"rpp-node/prover/merkle"
	"rpp-node/prover/shard"
	"rpp-node/prover/soundness"
	"rpp-node/prover/spec"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
)

// calibrationProfile is what most jobs use; grinding is part of what they take.
const calibrationProfile = "production"

// calibrate proves a family's sample and answers with what that takes at average luck: it is
// proved without grinding, whose mean time is added. The first proof of a process warms it up,
// and is made again.
func (s *server) calibrate(c *Calibrate) error {
	usage, err := s.measure(c.Family)
	if errors.Is(err, shard.ErrWrong) {
		s.calibrationErr = err
	}
	if s.gpu != nil {
		if w := s.gpu.takeWorkReport(0); w.Failure != "" {
			err = errors.New(w.Failure)
			_ = s.write(w) // A broken pipe shows when the answer is written.
		}
	}
	if err != nil {
		return s.write(failureMessage(0, usage, err))
	}
	return s.write(&Measured{usage})
}

// measureRegistered gives the speed for users' circuits. It needs no proof of its own, because the work of the samples
// that this process has proved can be counted in the same way as that of a user's circuit. The fastest sample counts:
// each is timed for only a few hundredths of a second, so other activity of the machine can multiply its time.
func (s *server) measureRegistered() (Usage, error) {
	if s.fastestSample.Cells == 0 {
		if usage, err := s.measure(circuit.Families()[0].Name); err != nil {
			return usage, err
		}
	}
	return s.fastestSample, nil
}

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
	p, err := family.Prepare(nil, name, w.Binary(), nil)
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
	if k.VK, err = derive.Verifying(p.Variant, profile, merkle.Poseidon2, s.cpu); err != nil {
		return Usage{}, err
	}
	if k.PK, err = derive.Proving(k.VK, p.Variant.Circuit(), 0, s.cpu); err != nil {
		return Usage{}, err
	}
	defer k.Release()
	k.PK.Programs.Compile()
	order, err := family.NewOrder(k, p, 0)
	if err != nil {
		return Usage{}, err
	}
	var usage Usage
	var logHeights []int
	for isTimedRun := false; !isTimedRun; s.warmedUp = true {
		isTimedRun = s.warmedUp
		m := newMeter(s.o.Now)
		o := s.engineOptions(func(stage stark.Stage) { m.beginStage(stage) })
		// Unlike a job, the sample has been read before its time begins.
		made, err := order.Make(o)
		usage = m.end()
		if err != nil {
			return usage, err
		}
		usage.Cells, logHeights = made.Cells, made.File.LogHeights
	}
	grind, err := s.meanGrindTime(k.PK.Sys, bits)
	usage.Wall += grind
	withGrinding := *k.PK.Sys
	withGrinding.FRI.QueryPoWBits = bits
	s.fastestSample = faster(s.fastestSample, Usage{Wall: usage.Wall, Cells: driver.Cells(&withGrinding, logHeights)})
	return usage, err
}

// faster returns the usage that has more cells per second. A usage without cells counts as the slower one.
func faster(a, b Usage) Usage {
	if a.Cells == 0 || float64(b.Cells)*float64(a.Wall) > float64(a.Cells)*float64(b.Wall) {
		return b
	}
	return a
}

// grindTriesPerWorker is how many witnesses each worker tries at a time for meanGrindTime.
const grindTriesPerWorker = 1 << 14

// meanGrindTime is the time of 2^bits tries: by the median of a few short searches, because one stall of
// the machine would count many times over.
func (s *server) meanGrindTime(sys *system.System, bits int) (time.Duration, error) {
	puzzle, workers, now := challenger.New(sys.Hash, sys.Ext).Puzzle(), s.cpu.Workers(), s.o.Now
	search := func() (uint32, error) {
		if s.gpu != nil { // as many as in a step
			return s.gpu.Solve(puzzle, sys, challenger.MaxPoWBits, 0, 4*grindTriesPerWorker)
		}
		return puzzle.Solve(sys.Hash, sys.Ext.Base, challenger.MaxPoWBits, 0, uint32(workers)*grindTriesPerWorker, workers)
	}
	var times [5]float64
	for i := range times {
		began := now()
		tried, err := search()
		if err != nil {
			return 0, err
		}
		times[i] = float64(now().Sub(began)) / float64(tried)
	}
	slices.Sort(times[:])
	return time.Duration(math.Ldexp(times[len(times)/2], bits)), nil
}
