package gpu

import (
	"cmp"

	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/merkle"
	"rpp-node/prover/poseidon2"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
)

// hasher is the program for one use of a hash function: leaves, nodes or grinding.
type hasher struct {
	program   source.Program
	constants *constants // the round constants, unless they are compiled in
}

// hash launches a kernel of a hasher.
func (d *Device) hash(h hasher, kernel string, items int, args ...any) {
	if h.constants != nil {
		args = append(args, h.constants)
	}
	d.launch(h.program, kernel, items, 1, args...)
}

// anyPoseidon2 is the hasher for a permutation of the given width. A nil perm stands for the default constants.
func anyPoseidon2(x *field.Ext, width int, perm *poseidon2.Perm) hasher {
	module := source.Poseidon2W24
	if width == merkle.NodeWidth {
		module = source.Poseidon2W16
	}
	return hasher{module.For(x), constantsOf(source.RoundConstants(x.Base, cmp.Or(perm, poseidon2.New(x.Base, width))))}
}

// treeHashers returns the hashers of a system's trees over traces, or of FRI's own trees.
func treeHashers(s *system.System, folding bool) (leaves, nodes hasher) {
	own := s.Protocol().Permutations
	switch {
	case s.Hash == merkle.Keccak:
		leaves.program = source.Keccak.For(s.Ext)
	case s.Hash == merkle.KeccakBytes:
		leaves.program = source.KeccakBytes.For(s.Ext)
	case s.Hash == merkle.Poseidon2 && own == nil:
		leaves.program = source.Poseidon2.For(s.Ext)
	default:
		own = cmp.Or(own, new(system.Permutations))
		leaf, node := own.Leaf, own.Node
		if folding {
			leaf, node = own.FoldLeaf, own.FoldNode
		}
		return anyPoseidon2(s.Ext, s.Hash.LeafWidth(), leaf), anyPoseidon2(s.Ext, merkle.NodeWidth, node)
	}
	return leaves, leaves
}

// transcriptHasher returns the hasher of a system's challenger, and a suite whose usual challenger has the same
// kind. The two may differ from those of the trees.
func transcriptHasher(s *system.System) (hasher, merkle.Kind) {
	switch c := s.Challenger(); {
	case c.Kind == challenger.Keccak256:
		return hasher{program: source.Keccak.For(s.Ext)}, merkle.Keccak
	case c.Kind == challenger.Duplex16:
		return anyPoseidon2(s.Ext, c.Kind.Width(), c.Perm), merkle.Poseidon2W16
	case c.Perm != nil:
		return anyPoseidon2(s.Ext, c.Kind.Width(), c.Perm), merkle.Poseidon2
	}
	return hasher{program: source.Poseidon2.For(s.Ext)}, merkle.Poseidon2
}
