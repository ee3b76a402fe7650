package gpu

import (
	"cmp"
	"fmt"
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
)

// Scheme is the part of a circuit's configuration that selects the kernels of its proofs.
type Scheme struct {
	Ext  *field.Ext
	Hash merkle.Kind
	// BuiltIn marks a built-in family. The remaining fields are only for a user's circuit.
	BuiltIn      bool
	Challenger   challenger.Kind
	OwnConstants bool // of Poseidon2
	Hides        bool
}

// SchemeOf returns the scheme of a system that the GPU can prove.
func SchemeOf(s *system.System) Scheme {
	if s.Custom == nil {
		return Scheme{Ext: s.Ext, Hash: s.Hash, BuiltIn: true}
	}
	return Scheme{Ext: s.Ext, Hash: s.Hash, Challenger: s.Custom.Challenger, OwnConstants: s.Custom.Permutations != nil, Hides: s.Hides()}
}

// Prepare compiles the kernels of a scheme, and runs their known-answer test, unless the device has passed that
// test or Check. Its work does not count as Usage. The error for a difference wraps shard.ErrWrong.
func (d *Device) Prepare(s Scheme) error {
	if d.prepared[s] || d.passed[s.Ext.Base] {
		return nil
	}
	err := d.uncounted(func() error { return d.checkScheme(s) })
	d.prepared[s] = err == nil
	return err
}

func (d *Device) checkScheme(s Scheme) error {
	e, err := s.exam()
	if err != nil {
		return err
	}
	e.loads, e.plan.Even = true, false // Only a split has an even plan, and a worker runs the whole Check.
	if err := d.examine(e); err != nil {
		return fmt.Errorf("%s, degree %d, %s: %w", s.Ext.Base.Name(), s.Ext.D, s.Hash, err)
	}
	if s.BuiltIn {
		return d.checkBase(s.Ext)
	}
	return d.checkTallNTT(s.Ext)
}

// programsOf lists the programs that the proofs of a system launch.
func programsOf(s *system.System) []source.Program {
	leaves, nodes := treeHashers(s, false)
	transcript, _ := transcriptHasher(s)
	list := []source.Program{leaves.program, nodes.program, transcript.program, moving, source.NTT.For(s.Ext), source.AIR.For(s.Ext), source.FRI.For(s.Ext)}
	if s.Hides() {
		list = append(list, source.Mask.For(s.Ext))
	}
	if s.Custom == nil {
		list = append(list, source.Tables.For(s.Ext))
	}
	return list
}

// load compiles those of the programs that the device lacks, on all cores.
func (d *Device) load(programs ...source.Program) error {
	var missing []source.Program
	for _, p := range programs {
		if d.programs[p] == 0 && !slices.Contains(missing, p) {
			missing = append(missing, p)
		}
	}
	built, errs := make([]driver.Program, len(missing)), make([]error, len(missing))
	parallel.Each(len(missing), func(i int) { built[i], errs[i] = d.driver.Build(missing[i].Name(), missing[i].Text()) })
	for i, p := range missing {
		d.programs[p] = built[i]
	}
	return cmp.Or(errs...)
}
