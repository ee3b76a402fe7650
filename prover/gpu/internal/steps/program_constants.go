package steps

import (
	"math/bits"

	"rpp-node/prover/engine/capability"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/internal/hash/bytehash"
	"rpp-node/prover/internal/hash/keccak"
	"rpp-node/prover/poseidon2"
)

// window is the number of an NTT's layers that a work item computes in its registers.
const window = 4

func addField(t *source.Text, f *field.Field) {
	t.Define("P", uint64(f.Modulus()))
	t.Define("ONE", uint64(f.One()))
	t.Define("HALF", uint64(f.Half()))
	t.Define("GENERATOR", uint64(f.Generator()))
	addArithmetic(t, f)
	t.Include("powers.h")
}

// addRoots defines the sizes of an NTT, and the twiddles of the blocks within a window.
func addRoots(t *source.Text, f *field.Field) {
	t.Define("TILE_BITS", tileBits)
	t.Define("WINDOW", window)
	var roots, inverses []field.Elem
	for b := range 1 << (window - 1) {
		exponent := uint64(field.ReverseBits(b, window-1))
		roots = append(roots, f.Exp(f.Root(window), exponent))
		inverses = append(inverses, f.Exp(f.RootInv(window), exponent))
	}
	source.Table(t, "elem ROOTS", roots)
	source.Table(t, "elem INVERSE_ROOTS", inverses)
}

func addExtension(t *source.Text, x *field.Ext) {
	t.Define("D", uint64(x.D))
	if x.Wide() {
		source.Table(t, "elem OVERFLOW", overflow(field.Over[field.EWide](x)))
	} else {
		source.Table(t, "elem OVERFLOW", overflow(field.Over[field.E](x)))
	}
}

// overflow returns the coefficients of X^D, X^(D+1) and so on, as far as a product has these powers.
func overflow[T field.Element](x field.Arithmetic[T]) (coefficients []field.Elem) {
	for k := range x.D - 1 {
		power := x.Mul(x.Monomial(x.D-1), x.Monomial(k+1))
		coefficients = append(coefficients, field.Parts(&power)[:x.D]...)
	}
	return coefficients
}

// addDiagonal defines the entries of a permutation's diagonal, each of which is a small numerator over a power of two.
func addDiagonal(t *source.Text, f *field.Field, width int, suffix string) {
	var numerators, shifts []int
	for _, entry := range poseidon2.New(f, width).InternalDiagonal() {
		numerator, shift := ratioOf(f, entry)
		numerators, shifts = append(numerators, numerator), append(shifts, shift)
	}
	source.Table(t, "int NUMERATORS"+suffix, numerators)
	source.Table(t, "uint SHIFTS"+suffix, shifts)
}

// ratioOf writes an entry of a diagonal in one of the forms that the kernels support: the size of the numerator is at
// most 4, and is 1 if there is a shift.
func ratioOf(f *field.Field, entry field.Elem) (numerator, shift int) {
	largest := 4
	for shift := range f.TwoAdicity() + 1 {
		for size := 1; size <= largest; size++ {
			switch entry {
			case f.FromUint(uint64(size)):
				return size, shift
			case f.Neg(f.FromUint(uint64(size))):
				return -size, shift
			}
		}
		entry, largest = f.Double(entry), 1
	}
	panic("steps: an entry of a diagonal has no supported form") // The diagonals are constants.
}

// roundConstants is the argument constants of the kernels of anyPoseidon2: the numbers of full and of partial rounds,
// two words of padding, and the constants of the full and of the partial rounds.
func roundConstants(f *field.Field, p *poseidon2.Perm) []uint32 {
	c := p.Constants()
	rounds := []uint32{uint32(2 * p.FullRoundsHalf()), uint32(p.PartialRounds()), 0, 0}
	return append(rounds, sboxConstants(f, c.Initial, c.Terminal, c.Internal)...)
}

func addKeccak(t *source.Text, padded bool) {
	var rho []int
	for _, sheet := range keccak.Rotation {
		rho = append(rho, sheet[:]...)
	}
	source.Table(t, "uint RHO", rho)
	source.Table(t, "ulong IOTA", keccak.RC[:])
	if padded {
		t.Define("PADDED", 1)
	}
}

// addBlockHashes defines the constants of SHA-256 and BLAKE3. SUBTREES bounds the subtrees that wait in BLAKE3's hash of
// the widest row that a GPU takes. The rows of FRI's codewords are narrower.
func addBlockHashes(t *source.Text) {
	const chunkWords = 256
	iv, rounds, permutation := bytehash.Constants()
	source.Table(t, "uint IV", iv)
	source.Table(t, "uint ROUND", rounds)
	source.Table(t, "uint PERMUTATION", permutation)
	t.Define("SUBTREES", uint64(bits.Len(capability.MaxColumns*field.ElemWords/chunkWords)))
}
