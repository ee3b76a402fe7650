package challenger

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/bytehash"
	"rpp-node/prover/merkle"
	"rpp-node/prover/poseidon2"
)

// Kind names a challenger.
type Kind uint8

// The challengers.
const (
	Duplex24  Kind = iota // Poseidon2 of width 24 and rate 16
	Keccak256             // Keccak-256 over bytes
	Duplex16              // Poseidon2 of width 16 and rate 8
	SHA256                // SHA-256 over bytes
	BLAKE3                // BLAKE3 over bytes
)

// byteHashes are the hashes of the challengers over bytes.
var byteHashes = map[Kind]bytehash.Hash{Keccak256: bytehash.Keccak256, SHA256: bytehash.SHA256, BLAKE3: bytehash.BLAKE3}

// capacity is the part of a duplex challenger's state that input never overwrites.
const capacity = 8

func (k Kind) String() string {
	switch k {
	case Duplex24:
		return "duplex-w24"
	case Keccak256:
		return "keccak-256"
	case Duplex16:
		return "duplex-w16"
	case SHA256:
		return "sha256"
	case BLAKE3:
		return "blake3"
	}
	return fmt.Sprintf("kind(%d)", uint8(k))
}

// Width is the width of a duplex challenger's permutation, and 0 for any other kind.
func (k Kind) Width() int {
	switch k {
	case Duplex24:
		return 24
	case Duplex16:
		return 16
	}
	return 0
}

// KindOf returns the challenger that usually goes with a hash suite.
func KindOf(suite merkle.Kind) Kind {
	switch suite {
	case merkle.Poseidon2:
		return Duplex24
	case merkle.Poseidon2W16:
		return Duplex16
	case merkle.Keccak, merkle.KeccakBytes:
		return Keccak256
	case merkle.SHA256:
		return SHA256
	case merkle.BLAKE3:
		return BLAKE3
	}
	panic("challenger: unknown suite " + suite.String())
}

// Config describes a challenger.
type Config struct {
	Kind Kind
	// Perm is the permutation of a duplex challenger. If it is nil, the default constants are used.
	Perm *poseidon2.Perm
	// SqueezeBeforeGrinding makes a challenger over bytes drop one sampled byte before it observes a
	// proof-of-work witness, as format 0.8 demands.
	SqueezeBeforeGrinding bool
}

// State is a challenger at the moment when a proof begins. The zero value is a challenger that has
// observed nothing.
type State struct {
	// Sponge is the state of a duplex challenger's permutation. It is empty for a state of zeros.
	Sponge []field.Elem
	// Input has been observed but not absorbed. Samples are taken from the end of Output. For a
	// duplex challenger, both hold Montgomery words of four bytes each.
	Input, Output []byte
}

// ErrState is wrapped by the error for a State that the challenger cannot be in.
var ErrState = errors.New("challenger: invalid start of the transcript")

// Start begins a transcript for challenges in x from the given state.
func (c Config) Start(x *field.Ext, from *State) (*Live, error) {
	s := c.newSource(x.Base)
	if err := s.start(from); err != nil {
		return nil, err
	}
	return &Live{x: narrow(x), s: s, squeezes: c.SqueezeBeforeGrinding}, nil
}

// State returns the state from which Config.Start continues this transcript.
func (t *Live) State() State { return t.s.state() }

func (s *serial) state() State {
	return State{Input: slices.Clone(s.in), Output: slices.Clone(s.out[:s.left])}
}

func (d *duplex) state() (s State) {
	s.Sponge = slices.Clone(d.sponge[:d.perm.Width()])
	for _, e := range d.in[:d.inLen] {
		s.Input = field.AppendWord(s.Input, e)
	}
	for _, e := range d.out[:d.outLeft] {
		s.Output = field.AppendWord(s.Output, e)
	}
	return s
}

func (c Config) newSource(f *field.Field) source {
	if hash, ok := byteHashes[c.Kind]; ok {
		return &serial{f: f, hash: hash}
	}
	perm := c.Perm
	if perm == nil {
		perm = poseidon2.New(f, c.Kind.Width())
	}
	return &duplex{perm: perm, rate: perm.Width() - capacity}
}

func (s *serial) start(from *State) error {
	if len(from.Sponge) > 0 || len(from.Output) > len(s.out) {
		return fmt.Errorf("%w: a challenger over bytes has no sponge state and at most %d bytes of output", ErrState, len(s.out))
	}
	s.in = slices.Clone(from.Input)
	s.left = copy(s.out[:], from.Output)
	return nil
}

func (d *duplex) start(from *State) error {
	const size = field.WordBytes
	switch width := d.perm.Width(); {
	case len(from.Sponge) != 0 && len(from.Sponge) != width:
		return fmt.Errorf("%w: the sponge state has %d elements, want %d or none", ErrState, len(from.Sponge), width)
	case len(from.Input)%size != 0 || len(from.Input) >= size*d.rate:
		return fmt.Errorf("%w: the input buffer has %d bytes, want fewer than %d elements of %d bytes", ErrState, len(from.Input), d.rate, size)
	case len(from.Output)%size != 0 || len(from.Output) > size*d.rate:
		return fmt.Errorf("%w: the output buffer has %d bytes, want at most %d elements of %d bytes", ErrState, len(from.Output), d.rate, size)
	}
	copy(d.sponge[:], from.Sponge)
	d.inLen, d.outLeft = len(from.Input)/size, len(from.Output)/size
	for i := range d.inLen {
		d.in[i] = field.Elem(binary.LittleEndian.Uint32(from.Input[size*i:]))
	}
	for i := range d.outLeft {
		d.out[i] = field.Elem(binary.LittleEndian.Uint32(from.Output[size*i:]))
	}
	if uint32(slices.Max(slices.Concat(d.sponge[:], d.in[:], d.out[:]))) >= d.perm.Field().Modulus() {
		return fmt.Errorf("%w: an element is not below the modulus", ErrState)
	}
	return nil
}
