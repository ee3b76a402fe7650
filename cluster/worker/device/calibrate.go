package device

import (
	"errors"
	"math"
	"sync"
	"sync/atomic"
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
		return Write(s.out, failure(0, usage, err))
	}
	return Write(s.out, &Measured{usage})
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
	usage.Wall += meanGrind(k.PK.Sys, bits, s.cpu.Workers(), s.o.Now)
	return usage, nil
}

// grindSample is how many witnesses each worker tries for meanGrind.
const grindSample = 1 << 15

// meanGrind is the time of 2^bits tries. A search finds the smallest witness, which so says how
// many it has tried; each worker has searches of its own, so that none tries more than that.
func meanGrind(s *system.System, bits, workers int, now func() time.Time) time.Duration {
	const sampleBits = 11
	var tried atomic.Uint64
	var all sync.WaitGroup
	began := now()
	for range workers {
		all.Go(func() {
			t := challenger.New(s.Hash, s.Ext)
			for tried.Load() < uint64(workers)*grindSample {
				tried.Add(uint64(s.Ext.Base.Uint(t.Grind("calibration", sampleBits, 1))) + 1)
			}
		})
	}
	all.Wait()
	return time.Duration(math.Ldexp(float64(now().Sub(began)), bits) / float64(tried.Load()))
}
