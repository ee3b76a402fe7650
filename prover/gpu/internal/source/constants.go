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

func table[T int | uint64 | field.Elem](t *text, declaration string, values []T) {
	fmt.Fprintf(t, "static CONSTANT %s[] = {", declaration)
	for _, v := range values {
		fmt.Fprintf(t, "%#x,", uint64(v))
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
		var external, internal []field.Elem
		for half := range 2 {
			for r := range p.FullRoundsHalf() {
				external = append(external, p.ExternalConstants(half, r)...)
			}
		}
		for r := range p.PartialRounds() {
			internal = append(internal, p.InternalConstant(r))
		}
		t.define("FULL"+w, 2*p.FullRoundsHalf(), "PARTIAL"+w, p.PartialRounds())
		table(t, "uint EXTERNAL"+w, external)
		table(t, "uint INTERNAL"+w, internal)
		table(t, "uint DIAGONAL"+w, p.InternalDiagonal())
	}
}

// anyPoseidon2 defines the parts of a permutation that do not depend on its round constants.
func (t *text) anyPoseidon2(f *field.Field, width int) {
	t.define("SBOX", f.SBoxDegree(), "WIDTH", width)
	table(t, "uint DIAGONAL", poseidon2.New(f, width).InternalDiagonal())
}

// RoundConstants is the argument `constants` of the kernels of Poseidon2W16 and Poseidon2W24: the numbers
// of full and of partial rounds, the constants of the full rounds, and those of the partial rounds.
func RoundConstants(p *poseidon2.Perm) []uint32 {
	c := p.Constants()
	rounds := []uint32{uint32(2 * p.FullRoundsHalf()), uint32(p.PartialRounds())}
	return append(rounds, field.Words(slices.Concat(c.Initial, c.Terminal, c.Internal))...)
}

func (t *text) keccak() {
	var rho []int
	for _, sheet := range keccak.Rotation {
		rho = append(rho, sheet[:]...)
	}
	table(t, "uint RHO", rho)
	table(t, "ulong IOTA", keccak.RC[:])
}
