package poseidon2

import (
	"fmt"
	"slices"
	"sync"

	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/goldilocks/poseidon2/internal/plan"
)

// MaxWidth is the largest width of a permutation, for state buffers on the stack.
const MaxWidth = plan.MaxWidth

// DigestLen is the length of the digests of rows and pairs.
const DigestLen = 4

// capacity is the number of elements that a challenger neither overwrites nor draws.
const capacity = 4

// The default numbers of rounds. There are as many full rounds before the partial rounds as after them.
const (
	fullRoundsHalf = 4
	partialRounds  = 22
)

// Perm is one instance of the permutation. It is immutable and safe to share.
type Perm struct {
	f         *field.Field
	width     int
	constants Constants
	external  [2][][]field.Elem // the full rounds of constants, one slice for each
	internal  []field.Elem
	flat      []field.Elem // all constants, in the order of the rounds
	negated   []field.Elem // -2^64 times flat, for the kernels of arm64
	diagonal  []field.Elem // The internal matrix is all ones, plus this diagonal.
	digest    [32]byte
	steps     []step // of the vector kernels
}

// defaults builds each default instance when it is first used.
var defaults = map[int]func() *Perm{
	8:  sync.OnceValue(func() *Perm { return build(8, grainConstants(8)) }),
	12: sync.OnceValue(func() *Perm { return build(12, grainConstants(12)) }),
}

// New returns the default instance of a width. It panics unless the width is 8 or 12.
func New(f *field.Field, width int) *Perm {
	if defaults[width] == nil {
		panic(fmt.Sprintf("poseidon2: no instance of width %d over %s; widths are 8 and 12", width, f.Name()))
	}
	return defaults[width]()
}

// FromConstants returns the permutation of width 8 or 12 that has Plonky3's matrices and the given
// round constants, which it copies. If they are the default constants, it returns the instance that
// New returns. All errors wrap ErrConstants.
func FromConstants(f *field.Field, width int, c Constants) (*Perm, error) {
	if defaults[width] == nil {
		return nil, fmt.Errorf("%w: the width is %d, but it must be 8 or 12 over Goldilocks", ErrConstants, width)
	}
	if err := c.check(f, width); err != nil {
		return nil, err
	}
	if standard := New(f, width); c.equal(standard.constants) {
		return standard, nil
	}
	return build(width, c.clone()), nil
}

// build makes a permutation from valid constants, which it keeps.
func build(width int, c Constants) *Perm {
	p := &Perm{f: field.Goldilocks, width: width, constants: c, internal: c.Internal}
	p.external[0] = slices.Collect(slices.Chunk(c.Initial, width))
	p.external[1] = slices.Collect(slices.Chunk(c.Terminal, width))
	p.flat = slices.Concat(c.Initial, c.Internal, c.Terminal)
	for _, c := range p.flat {
		p.negated = append(p.negated, p.f.Mul(c, modulus-epsilon))
	}
	const eighth = modulus - modulus>>3
	for _, d := range plan.Diagonals[width] {
		p.diagonal = append(p.diagonal, p.f.Mul(signed(int64(8*d)), eighth))
	}
	p.steps = p.planSteps()
	p.digest = p.computeDigest()
	return p
}

// signed returns the element of an integer.
func signed(n int64) field.Elem { return field.Elem(uint64(n) + uint64(n>>63)&modulus) }

// Field is the field of the state.
func (p *Perm) Field() *field.Field { return p.f }

// Width is the number of elements of the state.
func (p *Perm) Width() int { return p.width }

// FullRoundsHalf is the number of full rounds on each side of the partial ones.
func (p *Perm) FullRoundsHalf() int { return len(p.external[0]) }

// PartialRounds is the number of rounds with a single S-box.
func (p *Perm) PartialRounds() int { return len(p.internal) }

// InternalDiagonal is V in the internal matrix: all ones, plus V on the diagonal.
func (p *Perm) InternalDiagonal() []field.Elem { return p.diagonal }

// Digest is BLAKE3-256 over the instance's parameters (see computeDigest).
func (p *Perm) Digest() [32]byte { return p.digest }
