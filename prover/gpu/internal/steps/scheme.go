package steps

import (
	"fmt"

	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
)

// Scheme is the part of a circuit's configuration that selects the kernels of its proofs. It can be converted to the
// Scheme of the other instance.
type Scheme struct {
	Field  string
	Degree int // of the extension
	Hash   merkle.Kind
	// BuiltIn marks a built-in family. The remaining fields are only for a user's circuit.
	BuiltIn      bool
	Challenger   challenger.Kind
	OwnConstants bool // of Poseidon2
	Hides        bool
}

// SchemeOf returns the scheme of a system that the GPU can prove.
func SchemeOf(s *system.System) Scheme {
	scheme := Scheme{Field: s.Ext.Base.Name(), Degree: s.Ext.D, Hash: s.Hash, BuiltIn: s.Custom == nil}
	if s.Custom != nil {
		scheme.Challenger = s.Custom.Challenger
		scheme.OwnConstants = s.Custom.Permutations != nil
		scheme.Hides = s.Hides()
	}
	return scheme
}

// usualScheme is that of a user's circuit with the hash's usual challenger and constants.
func usualScheme(f *field.Field, degree int, hash merkle.Kind) Scheme {
	return Scheme{Field: f.Name(), Degree: degree, Hash: hash, Challenger: challenger.KindOf(hash)}
}

func (s Scheme) base() *field.Field { return field.ByName(s.Field) }

func (s Scheme) String() string {
	name := fmt.Sprintf("%s, degree %d, %s", s.Field, s.Degree, s.Hash)
	if s.Hides {
		name += ", hiding"
	}
	return name
}

// Prepare compiles the kernels of a scheme, and runs their known-answer test, unless the device has passed that
// test or Check. Its work does not count as Usage. The error for a difference wraps shard.ErrWrong.
func (d *Device) Prepare(s Scheme) error {
	if d.prepared[s] || d.passed[s.base()] {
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
		return fmt.Errorf("%s: %w", s, err)
	}
	if s.BuiltIn {
		return d.checkBase(s.base())
	}
	return d.checkTallNTT(s.base())
}

// programsOf lists the programs that the proofs of a system launch.
func programsOf(s *system.System) []source.Program {
	f := s.Ext.Base
	leaves, nodes := treeHashers(s, false)
	list := []source.Program{
		leaves.program, nodes.program, transcriptHasher(s).program,
		source.Words{}, moving, nttModule.over(f), airModule.overExt(s.Ext), friModule.overExt(s.Ext),
	}
	if s.Hides() {
		list = append(list, maskModule.over(f))
	}
	if s.Custom == nil {
		list = append(list, tablesModule.over(f))
	}
	return list
}
