package device

import (
	"testing"

	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/usercircuit/registered"
)

// optionsProbe is a key that only records how it is asked to prove.
type optionsProbe struct {
	prover
	threads int
}

func (p *optionsProbe) Make(_ *spec.Spec, _ []byte, o engine.Options) (proof, error) {
	p.threads = o.Device.Workers()
	return proof{}, nil
}

func TestManyThreadsNeedNoMoreMemoryThanPredicted(t *testing.T) {
	j := goldenJob(t, withValues)
	load, task, probe := j.load(), j.task(t, Whole, 0), &optionsProbe{}
	s := &server{cpu: device.NewCPU(256), keys: []loadedKey{{fingerprint: load.Fingerprint, prover: probe}}}
	if _, err := s.runProver(task, nil, nil, s.engineOptions(nil)); err != nil {
		t.Fatal(err)
	}
	k, err := registered.Load(load.Body, engine.KeyValues{Bytes: load.Values}, 0, device.NewCPU(1), func(int64) error { return nil }, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer k.Release()
	_, job, err := registered.Prepare(j.sys, "acme", task.Witness)
	if need := k.PeakBytes(task.Witness, probe.threads); err != nil || need != job.Cost.PeakBytes {
		t.Errorf("%d threads need %d bytes, but %d were predicted (%v)", probe.threads, need, job.Cost.PeakBytes, err)
	}
}
