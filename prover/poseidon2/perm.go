//width:31

package poseidon2

import (
	"fmt"
	"slices"
	"sync"

	"rpp-node/prover/field"
	"rpp-node/prover/poseidon2/internal/plan"
)

// MaxWidth is the largest width of a permutation, for state buffers on the stack.
const MaxWidth = 24

// fullRoundsHalf is the default number of full rounds before, and again after, the partial ones.
const fullRoundsHalf = 4

// roundConstants are one instance's constants in canonical form.
type roundConstants struct {
	initial, final [fullRoundsHalf][]uint32
	internal       []uint32
}

// Perm is one instance of the permutation. The slices that its accessors return are
// its own: callers read them and never write.
type Perm struct {
	f         *field.Field
	width     int
	constants Constants
	external  [2][][]field.Elem // the full rounds of constants, one slice for each
	internal  []field.Elem
	diagonal  []field.Elem
	digest    [32]byte
	arranged  *plan.Instance
	table     []uint64  // constants of the IFMA kernel
	flat      []uint32  // constants of the narrow kernels
	kernels   kernelSet // those that support the numbers of rounds

	floatTable func() []float64 // makes the constants of the floating-point kernel when they are first needed
	choice     *choice          // shared by the permutations of one field and width
}

// A defaultPerm is made at its first use, because most processes need only one of them.
type defaultPerm struct {
	f     *field.Field
	width int
	get   func() *Perm
}

var defaultPerms = []defaultPerm{
	newDefault(field.KoalaBear, &koalaBear16, "KB16"),
	newDefault(field.KoalaBear, &koalaBear24, "KB24"),
	newDefault(field.BabyBear, &babyBear16, "BB16"),
	newDefault(field.BabyBear, &babyBear24, "BB24"),
}

func newDefault(f *field.Field, rc *roundConstants, name plan.Name) defaultPerm {
	return defaultPerm{f, plan.Instances[name].Width, sync.OnceValue(func() *Perm { return newPerm(f, rc, name) })}
}

// New returns the instance of that field and width. It panics if there is none:
// widths are constants of the hash configurations, never input.
func New(f *field.Field, width int) *Perm {
	p := lookup(f, width)
	if p == nil {
		panic(fmt.Sprintf("poseidon2: no instance of width %d over %s; widths are 16 and 24", width, f.Name()))
	}
	return p
}

// FromConstants returns the permutation of width 16 or 24 that has Plonky3's matrices and
// the given round constants, which it copies. If they are the default constants, it
// returns the instance that New returns. All errors wrap ErrConstants.
//
// The integer kernels serve any constants with the default numbers of rounds, which are also the
// numbers that Plonky3 chooses for 128 bits of security. The floating-point kernels serve those
// constants for which they are proved to be exact, which are nearly all. Other numbers of rounds run on the
// kernels for 32-bit words, even where the processor has IFMA. A permutation without partial
// rounds runs on the portable code.
func FromConstants(f *field.Field, width int, c Constants) (*Perm, error) {
	standard := lookup(f, width)
	if standard == nil {
		return nil, fmt.Errorf("%w: the width is %d, but it must be 16 or 24 over KoalaBear or BabyBear", ErrConstants, width)
	}
	if err := c.check(f, width); err != nil {
		return nil, err
	}
	if c.equal(standard.constants) {
		return standard, nil
	}
	return build(f, standard.arranged, standard.kernels, standard.choice, c.clone()), nil
}

// lookup returns the default instance of that field and width, or nil if there is none.
func lookup(f *field.Field, width int) *Perm {
	for _, p := range defaultPerms {
		if p.f == f && p.width == width {
			return p.get()
		}
	}
	return nil
}

func newPerm(f *field.Field, rc *roundConstants, name plan.Name) *Perm {
	return build(f, plan.Instances[name], kernelsOf(name), new(choice), Constants{
		Initial:  elems(f, slices.Concat(rc.initial[:]...)),
		Internal: elems(f, rc.internal),
		Terminal: elems(f, slices.Concat(rc.final[:]...)),
	})
}

// build makes a permutation from valid constants, which it keeps.
func build(f *field.Field, arranged *plan.Instance, k kernelSet, faster *choice, c Constants) *Perm {
	p := &Perm{f: f, width: arranged.Width, arranged: arranged, constants: c, internal: c.Internal, choice: faster}
	p.external[0] = slices.Collect(slices.Chunk(c.Initial, p.width))
	p.external[1] = slices.Collect(slices.Chunk(c.Terminal, p.width))
	p.diagonal = make([]field.Elem, p.width)
	for i, v := range arranged.Diagonal {
		p.diagonal[i] = ratio(f, v)
	}
	if p.PartialRounds() > 0 {
		p.kernels, p.flat = kernelSet{narrow: k.narrow, narrow512: k.narrow512}, narrowConstants(p)
	}
	// The IFMA and floating-point kernels leave some sums unreduced through the partial rounds,
	// so their bounds only hold for the default numbers of rounds.
	if p.FullRoundsHalf() == fullRoundsHalf && p.PartialRounds() == arranged.Rounds {
		p.kernels, p.table = k, newTable(p)
		p.floatTable = sync.OnceValue(func() []float64 { return newFloatTable(p) })
	}
	p.digest = p.computeDigest()
	return p
}

func elems(f *field.Field, canonical []uint32) []field.Elem {
	out := make([]field.Elem, len(canonical))
	for i, v := range canonical {
		e, ok := f.FromUint32(v)
		if !ok {
			panic("poseidon2: round constant not below the modulus")
		}
		out[i] = e
	}
	return out
}

// Field is the field of the state.
func (p *Perm) Field() *field.Field { return p.f }

// Width is the number of elements of the state.
func (p *Perm) Width() int { return p.width }

// FullRoundsHalf is the number of full rounds on each side of the partial ones.
func (p *Perm) FullRoundsHalf() int { return len(p.external[0]) }

// PartialRounds is the number of rounds with a single S-box.
func (p *Perm) PartialRounds() int { return len(p.internal) }

// ExternalConstants are added to the state at the start of a full round; half is 0
// before the partial rounds and 1 after them.
func (p *Perm) ExternalConstants(half, round int) []field.Elem { return p.external[half][round] }

// InternalConstant is added to the first element at the start of a partial round.
func (p *Perm) InternalConstant(round int) field.Elem { return p.internal[round] }

// InternalDiagonal is V in the internal matrix: all ones, plus V on the diagonal.
func (p *Perm) InternalDiagonal() []field.Elem { return p.diagonal }

// Digest is BLAKE3-256 over the instance's parameters (see computeDigest); verifying
// keys carry it.
func (p *Perm) Digest() [32]byte { return p.digest }
