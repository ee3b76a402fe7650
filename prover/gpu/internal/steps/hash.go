package steps

import (
	"cmp"

	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/hardware"
	"rpp-node/prover/merkle"
	"rpp-node/prover/poseidon2"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
)

// hasher is the program for one use of a hash function: leaves, nodes or grinding.
type hasher struct {
	program   program
	constants *hardware.Constants // the round constants, unless they are compiled in
}

func (d *Device) kernelsOf(h hasher) treeKernels { return treeKernels{d.module(h.program)} }

// poseidon2Hasher is the hasher for a permutation of the given width. A nil perm stands for the default constants.
func poseidon2Hasher(f *field.Field, width int, perm *poseidon2.Perm) hasher {
	return hasher{anyPoseidon2(f, width), hardware.ConstantsOf(roundConstants(f, cmp.Or(perm, poseidon2.New(f, width))))}
}

// treeHashers returns the hashers of a system's trees over traces, or of FRI's own trees.
func treeHashers(s *system.System, folding bool) (leaves, nodes hasher) {
	f, own := s.Ext.Base, s.Protocol().Permutations
	switch {
	case s.Hash == merkle.KeccakBytes:
		leaves.program = keccakBytes
	case !s.Hash.Algebraic():
		leaves.program = byteModules[challenger.KindOf(s.Hash)].over(f)
	case s.Hash == merkle.Poseidon2 && own == nil:
		leaves.program = poseidon2Module.over(f)
	default:
		own = cmp.Or(own, new(system.Permutations))
		leaf, node := own.Leaf, own.Node
		if folding {
			leaf, node = own.FoldLeaf, own.FoldNode
		}
		return poseidon2Hasher(f, s.Hash.LeafWidth(), leaf), poseidon2Hasher(f, s.Hash.NodeWidth(), node)
	}
	return leaves, leaves
}

// byteModules are the modules of the challengers over bytes.
var byteModules = map[challenger.Kind]module{
	challenger.Keccak256: keccakModule, challenger.SHA256: sha256Module, challenger.BLAKE3: blake3Module,
}

// transcriptHasher returns the hasher of a system's challenger, which may differ from those of the trees.
func transcriptHasher(s *system.System) hasher {
	f, c := s.Ext.Base, s.Challenger()
	if m, ok := byteModules[c.Kind]; ok {
		return hasher{program: m.over(f)}
	}
	if c.Kind == challenger.Duplex24 && c.Perm == nil {
		return hasher{program: poseidon2Module.over(f)}
	}
	return poseidon2Hasher(f, c.Kind.Width(), c.Perm)
}
