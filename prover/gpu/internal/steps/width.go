//width:31

package steps

import (
	"slices"
	"strconv"

	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/merkle"
	"rpp-node/prover/poseidon2"
	"rpp-node/prover/system/challenger"
)

// permutationWidths are those of Poseidon2.
var permutationWidths = []int{16, 24}

// builtInModules have Poseidon2 with the default constants compiled in.
var builtInModules = []module{poseidon2Module, tablesModule}

func addArithmetic(t *source.Text, f *field.Field) {
	t.Define("NEG_MU", uint64(f.Modulus()-2)) // (p - 1)² is a multiple of 2^32 in both fields, so that p·(p - 2) = -1.
	t.Define("R_SQUARED", uint64(f.FromUint(1<<32)))
	t.Include("field31.h")
}

// addPoseidon2 adds the kernels of poseidon2Module or tablesModule.
func addPoseidon2(t *source.Text, p program) {
	f := p.base
	t.Define("SBOX", uint64(f.SBoxDegree()))
	if p.width > 0 {
		t.Define("WIDTH", uint64(p.width))
		addDiagonal(t, f, p.width, "")
	} else {
		addDefaultConstants(t, f)
	}
	t.Include("poseidon2_31.h")
	if p.module == tablesModule {
		t.Include("tables.cl")
	} else {
		t.Include("sponge.h", "tree.cl")
	}
}

func addDefaultConstants(t *source.Text, f *field.Field) {
	for _, width := range permutationWidths {
		p, suffix := poseidon2.New(f, width), strconv.Itoa(width)
		c := p.Constants()
		t.Define("FULL"+suffix, uint64(2*p.FullRoundsHalf()))
		t.Define("PARTIAL"+suffix, uint64(p.PartialRounds()))
		source.Table(t, "uint EXTERNAL"+suffix, sboxConstants(f, c.Initial, c.Terminal))
		source.Table(t, "uint INTERNAL"+suffix, sboxConstants(f, c.Internal))
		addDiagonal(t, f, width, suffix)
	}
}

// sboxConstants returns round constants less the modulus, as the kernels' S-box takes them.
func sboxConstants(f *field.Field, constants ...[]field.Elem) []uint32 {
	words := field.Words(slices.Concat(constants...))
	for i := range words {
		words[i] -= f.Modulus()
	}
	return words
}

// checkedSchemes returns schemes that together need every program of a field. They begin with those of the built-in families.
func checkedSchemes(f *field.Field) (all []Scheme) {
	for _, x := range extensionsOf(f) {
		if field.ExtOf(f, x.D) == nil {
			continue
		}
		for _, hash := range []merkle.Kind{merkle.Poseidon2, merkle.Keccak} {
			all = append(all, Scheme{Field: f.Name(), Degree: x.D, Hash: hash, BuiltIn: true})
		}
	}
	return append(all,
		Scheme{Field: f.Name(), Degree: 5, Hash: merkle.Poseidon2, Challenger: challenger.Duplex24, OwnConstants: true, Hides: true},
		usualScheme(f, 5, merkle.Poseidon2W16),
		usualScheme(f, 5, merkle.KeccakBytes),
		usualScheme(f, 8, merkle.SHA256),
		usualScheme(f, 8, merkle.BLAKE3),
	)
}
