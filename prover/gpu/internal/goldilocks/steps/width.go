package steps

import (
	"slices"

	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/goldilocks/merkle"
	"rpp-node/prover/goldilocks/system/challenger"
	"rpp-node/prover/gpu/internal/source"
)

// permutationWidths are those of Poseidon2.
var permutationWidths = []int{8, 12}

// builtInModules is empty, because no built-in family uses Goldilocks.
var builtInModules []module

func addArithmetic(t *source.Text, _ *field.Field) { t.Include("field64.h") }

// addPoseidon2 adds the kernels of poseidon2Module.
func addPoseidon2(t *source.Text, p program) {
	t.Define("WIDTH", uint64(p.width))
	addDiagonal(t, p.base, p.width, "")
	t.Include("poseidon2_64.h", "sponge.h", "tree.cl")
}

// sboxConstants returns round constants as the kernels' S-box takes them.
func sboxConstants(_ *field.Field, constants ...[]field.Elem) []uint32 {
	return field.Words(slices.Concat(constants...))
}

// checkedSchemes returns schemes that together need every program of a field.
func checkedSchemes(f *field.Field) []Scheme {
	return []Scheme{
		{Field: f.Name(), Degree: 2, Hash: merkle.Poseidon2W8, Challenger: challenger.Duplex8, OwnConstants: true, Hides: true},
		usualScheme(f, 3, merkle.Poseidon2W12),
		usualScheme(f, 5, merkle.Keccak),
		usualScheme(f, 2, merkle.KeccakBytes),
		usualScheme(f, 3, merkle.SHA256),
		usualScheme(f, 2, merkle.BLAKE3),
	}
}
