package source

import (
	"slices"

	"rpp-node/prover/field"
)

// The modules that only users' circuits need. No kernel is compiled from a user's data, so a circuit
// cannot make a driver compile anything else.
const (
	// Poseidon2W16 and Poseidon2W24 have one permutation each, with round constants from a buffer. Nodes
	// always have width 16, so Poseidon2W24 has no kernel for them.
	Poseidon2W16 Module = "poseidon2_w16"
	Poseidon2W24 Module = "poseidon2_w24"
	// KeccakBytes has no kernel for grinding, because its transcript is that of Keccak.
	KeccakBytes Module = "keccak_bytes"
	Mask        Module = "mask"
)

// userPrograms lists the programs that the built-in families do not need.
func userPrograms() []Program {
	all := []Program{KeccakBytes.For(nil), AIR.For(field.BabyBear5), FRI.For(field.BabyBear5)}
	for _, m := range []Module{Poseidon2W16, Poseidon2W24, Mask} {
		all = append(all, m.For(field.KoalaBear4), m.For(field.BabyBear4))
	}
	return all
}

// ForUsers reports whether only users' circuits need the program.
func (p Program) ForUsers() bool { return slices.Contains(userPrograms(), p) }

// userHash adds the kernels of a module that hashes for users' circuits. It reports false for any
// other module.
func (t *text) userHash(p Program) bool {
	switch p.Module {
	case Poseidon2W16:
		t.anyPoseidon2(p.base, 16)
		t.include("poseidon2.cl")
	case Poseidon2W24:
		t.anyPoseidon2(p.base, 24)
		t.include("poseidon2.cl")
	case KeccakBytes:
		t.keccak()
		t.define("PADDED", 1)
		t.include("keccak.cl")
	default:
		return false
	}
	t.include("tree.cl")
	return true
}
