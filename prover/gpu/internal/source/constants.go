package source

import (
	"fmt"
	"math/bits"
	"slices"
	"strconv"
	"strings"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/hash/keccak"
	"rpp-node/prover/poseidon2"
)

// text is a program that is being put together.
type text struct{ strings.Builder }

func (t *text) include(name string) {
	b, err := files.ReadFile(name)
	if err != nil {
		panic(err) // the names are constants
	}
	fmt.Fprintf(t, "#line 1 %q\n%s", name, b)
}

// define takes names and integers in turns.
func (t *text) define(pairs ...any) {
	for pair := range slices.Chunk(pairs, 2) {
		fmt.Fprintf(t, "#define %s %du\n", pair...)
	}
}

func table[T int | uint32 | uint64 | field.Elem](t *text, declaration string, values []T) {
	fmt.Fprintf(t, "static CONSTANT %s[] __attribute__((aligned(16))) = {", declaration)
	for _, v := range values {
		fmt.Fprintf(t, "%#x,", v)
	}
	t.WriteString("};\n")
}

func (t *text) field(f *field.Field) {
	// (p - 1)² is a multiple of 2^32 in both fields, so that p·(p - 2) = -1.
	t.define("P", f.Modulus(), "NEG_MU", f.Modulus()-2, "ONE", f.One(), "HALF", f.Half(), "GENERATOR", f.Generator(), "R_SQUARED", f.FromUint(1<<32))
	t.include("field.h")
}

// roots defines the sizes of an NTT, and the twiddles of the blocks within a window.
func (t *text) roots(f *field.Field) {
	t.define("TILE_BITS", TileBits, "WINDOW", window)
	var roots, inverses []field.Elem
	for b := range uint8(1 << (window - 1)) {
		exponent := uint64(bits.Reverse8(b) >> (8 - (window - 1)))
		roots, inverses = append(roots, f.Exp(f.Root(window), exponent)), append(inverses, f.Exp(f.RootInv(window), exponent))
	}
	table(t, "uint ROOTS", roots)
	table(t, "uint INVERSE_ROOTS", inverses)
}

func (t *text) extension(x *field.Ext) {
	var overflow []field.Elem
	for k := range x.D - 1 {
		e := x.Mul(x.Monomial(x.D-1), x.Monomial(k+1))
		overflow = append(overflow, e[:x.D]...)
	}
	t.define("D", x.D)
	table(t, "uint OVERFLOW", overflow)
}

func (t *text) poseidon2(f *field.Field) {
	t.define("SBOX", f.SBoxDegree())
	for _, width := range []int{16, 24} {
		p, w := poseidon2.New(f, width), strconv.Itoa(width)
		c := p.Constants()
		t.define("FULL"+w, 2*p.FullRoundsHalf(), "PARTIAL"+w, p.PartialRounds())
		table(t, "uint EXTERNAL"+w, lowered(f, c.Initial, c.Terminal))
		table(t, "uint INTERNAL"+w, lowered(f, c.Internal))
		t.diagonal(f, p, w)
	}
}

// lowered returns round constants less the modulus, as the kernels' S-box takes them.
func lowered(f *field.Field, constants ...[]field.Elem) []uint32 {
	words := field.Words(slices.Concat(constants...))
	for i := range words {
		words[i] -= f.Modulus()
	}
	return words
}

// diagonal defines the entries of a permutation's diagonal, each of which is a small numerator over a power of two.
func (t *text) diagonal(f *field.Field, p *poseidon2.Perm, suffix string) {
	var numerators, shifts []int
	for _, entry := range p.InternalDiagonal() {
		numerator, shift := ratioOf(f, entry)
		numerators, shifts = append(numerators, numerator), append(shifts, shift)
	}
	table(t, "int NUMERATORS"+suffix, numerators)
	table(t, "uint SHIFTS"+suffix, shifts)
}

// ratioOf writes an entry of a diagonal in one of the forms that the kernel function scaled supports.
func ratioOf(f *field.Field, entry field.Elem) (numerator, shift int) {
	largest := 4
	for shift := range bits.TrailingZeros32(f.Modulus()-1) + 1 {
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
	panic("source: an entry of a diagonal has no supported form") // The diagonals are constants.
}

// anyPoseidon2 defines the parts of a permutation that do not depend on its round constants.
func (t *text) anyPoseidon2(f *field.Field, width int) {
	t.define("SBOX", f.SBoxDegree(), "WIDTH", width)
	t.diagonal(f, poseidon2.New(f, width), "")
}

// RoundConstants is the argument `constants` of the kernels of Poseidon2W16 and Poseidon2W24: the numbers
// of full and of partial rounds, two words of padding, and the lowered constants of the full and of the partial rounds.
func RoundConstants(f *field.Field, p *poseidon2.Perm) []uint32 {
	c := p.Constants()
	rounds := []uint32{uint32(2 * p.FullRoundsHalf()), uint32(p.PartialRounds()), 0, 0}
	return append(rounds, lowered(f, c.Initial, c.Terminal, c.Internal)...)
}

func (t *text) keccak() {
	var rho []int
	for _, sheet := range keccak.Rotation {
		rho = append(rho, sheet[:]...)
	}
	table(t, "uint RHO", rho)
	table(t, "ulong IOTA", keccak.RC[:])
}
