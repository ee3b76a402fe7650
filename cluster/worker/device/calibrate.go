package device

import (
	"errors"
	"math"
	"slices"
	"time"

	"rpp-node/prover/challenger"
	"rpp-node/prover/circuit"
	"rpp-node/prover/key/derive"
	"rpp-node/prover/merkle"
	"rpp-node/prover/proving"
	"rpp-node/prover/soundness"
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
	if err != nil {
		return s.write(failure(0, usage, err))
	}
	return s.write(&Measured{usage})
}

func (s *server) measure(family string) (Usage, error) {
	f, err := circuit.ByName(family)
	if err != nil {
		return Usage{}, errors.Join(errNoKey, err)
	}
	w, err := f.Sample(f.DefaultSize, 1)
	if err != nil {
		return Usage{}, err
	}
	p, err := proving.Prepare(family, w.Binary())
	if err != nil {
		return Usage{}, err
	}
	profile, err := soundness.ProfileByName(calibrationProfile)
	if err != nil {
		return Usage{}, err
	}
	bits := profile.QueryPoWBits
	profile.QueryPoWBits = 0
	k := &proving.Keys{}
	if k.VK, err = derive.Verifying(p.Variant, profile, merkle.Poseidon2, s.cpu); err != nil {
		return Usage{}, err
	}
	if k.PK, err = derive.Proving(k.VK, p.Variant.Circuit(), 0, s.cpu); err != nil {
		return Usage{}, err
	}
	defer k.Release()
	k.PK.Programs.Compile()
	var usage Usage
	for counts := false; !counts; s.warm = true {
		counts = s.warm
		m := newMeter(s.o.Now)
		made, err := p.Prove(k, 0, s.options(func(stage stark.Stage) { m.begin(stage) }))
		usage = m.end()
		if err != nil {
			return usage, err
		}
		usage.Cells = made.Cells
	}
	grind, err := meanGrind(k.PK.Sys, bits, s.cpu.Workers(), s.o.Now)
	usage.Wall += grind
	return usage, err
}

// grindSample is how many witnesses each worker tries at a time for meanGrind.
const grindSample = 1 << 14

// meanGrind is the time of 2^bits tries: by the median of a few short searches, because one stall of
// the machine would count many times over.
func meanGrind(s *system.System, bits, workers int, now func() time.Time) (time.Duration, error) {
	puzzle := challenger.New(s.Hash, s.Ext).Puzzle()
	var times [5]float64
	for i := range times {
		began := now()
		tried, err := puzzle.Solve(s.Hash, s.Ext.Base, challenger.MaxPoWBits, 0, uint32(workers)*grindSample, workers)
		if err != nil {
			return 0, err
		}
		times[i] = float64(now().Sub(began)) / float64(tried)
	}
	slices.Sort(times[:])
	return time.Duration(math.Ldexp(times[len(times)/2], bits)), nil
}
