package gpu

import (
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	goldilocksshard "rpp-node/prover/goldilocks/engine/shard"
	goldilocksfield "rpp-node/prover/goldilocks/field"
	goldilocks "rpp-node/prover/gpu/internal/goldilocks/steps"
	"rpp-node/prover/gpu/internal/hardware"
	"rpp-node/prover/gpu/internal/steps"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
)

// Device is an open GPU.
type Device struct {
	Info
	hardwareMethods

	hardware   *hardware.GPU
	narrow     *steps.Device // for the 31-bit fields
	goldilocks *goldilocks.Device
}

// Open opens a GPU by its name or UUID. Kernels are compiled when they are first needed. hostAvailable, if set,
// returns the main memory that this process can still use, or 0 if that is not known.
func Open(name string, hostAvailable func() int64) (*Device, error) {
	c, err := hardware.Open(name)
	if err != nil {
		return nil, err
	}
	c.HostAvailable = hostAvailable
	return &Device{Info: c.Info, hardwareMethods: c, hardware: c, narrow: steps.New(c), goldilocks: goldilocks.New(c)}, nil
}

// Take implements shard.Accelerator.
func (d *Device) Take(j *shard.Job, traces []matrix.Matrix) shard.Accelerated {
	return d.narrow.Take(j, traces)
}

// FillsPermutations implements shard.Accelerator.
func (d *Device) FillsPermutations(f *field.Field) bool { return d.narrow.FillsPermutations(f) }

// Goldilocks implements usercircuit.Accelerator.
func (d *Device) Goldilocks() goldilocksshard.Accelerator { return d.goldilocks }

// Solve is challenger.Puzzle.Solve on the GPU, for a system's transcript.
func (d *Device) Solve(p challenger.Puzzle, s *system.System, bits int, from, to uint32) (uint32, error) {
	return d.narrow.Solve(p, s, bits, from, to)
}

// Scheme is the part of a circuit's configuration that selects the kernels of its proofs.
type Scheme = steps.Scheme

// SchemeOf returns the scheme of a system that the GPU can prove.
func SchemeOf(s *system.System) Scheme { return steps.SchemeOf(s) }

// Prepare compiles the kernels of a scheme, and runs their known-answer test, unless the device has passed that
// test or Check. Its work does not count as Usage. The error for a difference wraps shard.ErrWrong.
func (d *Device) Prepare(s Scheme) error {
	if s.Field == goldilocksfield.Goldilocks.Name() {
		return d.goldilocks.Prepare(goldilocks.Scheme(s))
	}
	return d.narrow.Prepare(s)
}

// Check compiles all kernels, and runs their known-answer tests. The error for a difference wraps shard.ErrWrong.
func (d *Device) Check() error {
	return checkFields(d.narrow.Check, d.goldilocks.Check)
}

// CheckOnce is Check for the fields that have not passed it. Its work does not count as Usage.
func (d *Device) CheckOnce() error {
	return checkFields(d.narrow.CheckOnce, d.goldilocks.CheckOnce)
}

// CheckField is CheckOnce for one of the fields of the built-in families and benchmarks.
func (d *Device) CheckField(f *field.Field) error { return d.narrow.CheckOnce(f) }

func checkFields(narrow func(*field.Field) error, wide func(*goldilocksfield.Field) error) error {
	for _, f := range field.Fields {
		if err := narrow(f); err != nil {
			return err
		}
	}
	return wide(goldilocksfield.Goldilocks)
}
